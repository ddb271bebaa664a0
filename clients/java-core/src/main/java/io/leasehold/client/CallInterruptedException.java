package io.leasehold.client;

/**
 * Reports an interrupt while waiting for a request or running a job, in a method that does not
 * throw {@link InterruptedException}. The thread's interrupt flag is restored; the request may
 * still take effect.
 */
public final class CallInterruptedException extends LeaseholdException {
  private static final long serialVersionUID = 1;

  public CallInterruptedException(InterruptedException cause) {
    super("interrupted while waiting for the cluster", cause);
  }

  public CallInterruptedException(String message, InterruptedException cause) {
    super(message, cause);
  }
}

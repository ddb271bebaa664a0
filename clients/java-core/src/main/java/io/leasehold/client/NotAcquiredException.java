package io.leasehold.client;

/** Reports that other clients held a lock for the whole wait. */
public final class NotAcquiredException extends LeaseholdException {
  private static final long serialVersionUID = 1;

  public NotAcquiredException(String message) {
    super(message, null);
  }
}

package io.leasehold.launch;

/** Signals that a launcher command failed, with a message for the operator. */
public final class LaunchException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public LaunchException(String message) {
    super(message);
  }

  /** Appends lines that help to find the cause. */
  LaunchException followedBy(String lines) {
    return new LaunchException((getMessage() + "\n" + lines).stripTrailing());
  }
}

package io.leasehold.launch;

/** Signals that a launcher command failed, with a one-line message for the operator. */
final class LaunchException extends RuntimeException {
  private static final long serialVersionUID = 1;

  LaunchException(String message) {
    super(message);
  }
}

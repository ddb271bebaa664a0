package io.leasehold.jepsen.bugs;

/**
 * Signals that a bug's patch no longer applies to the product's sources and must be regenerated.
 */
public final class StaleBugException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  StaleBugException(String message) {
    super(message);
  }
}

package io.leasehold.harness;

import org.jspecify.annotations.Nullable;

/** Signals that a cluster operation failed because of the machine or the members. */
public final class HarnessException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public HarnessException(String message) {
    super(message);
  }

  public HarnessException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}

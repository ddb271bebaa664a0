package io.leasehold.client;

import org.jspecify.annotations.Nullable;

/**
 * Reports that no member was reachable or able to respond. The request definitely had no effect.
 */
public final class UnavailableException extends LeaseholdException {
  private static final long serialVersionUID = 1;

  public UnavailableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}

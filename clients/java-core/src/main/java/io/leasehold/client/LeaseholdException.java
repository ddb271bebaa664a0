package io.leasehold.client;

import org.jspecify.annotations.Nullable;

/**
 * Reports a failed request. The subclass shows what the caller may do next: {@link
 * UnavailableException} (no effect), {@link OutcomeUnknownException} (check before retrying),
 * {@link RefusedException} (the cluster rejected it).
 */
public class LeaseholdException extends RuntimeException {
  private static final long serialVersionUID = 1;

  LeaseholdException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}

package io.leasehold.client;

import org.jspecify.annotations.Nullable;

/**
 * Reports a request that reached a member but got no response. It may have taken effect, may do so
 * later, or never. Non-idempotent requests fail this way. The client retries all other requests,
 * which fail this way only if no attempt got a response.
 */
public final class OutcomeUnknownException extends LeaseholdException {
  private static final long serialVersionUID = 1;

  public OutcomeUnknownException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}

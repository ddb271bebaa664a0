package io.leasehold.client;

import org.jspecify.annotations.Nullable;

/**
 * Reports that the cluster explicitly rejected a request and changed nothing. An ambiguous failure,
 * such as a closed connection, is an {@link OutcomeUnknownException}.
 */
public class RefusedException extends LeaseholdException {
  private static final long serialVersionUID = 1;

  private final String code;

  public RefusedException(String code, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  /** Returns the name of the gRPC status, such as {@code OUT_OF_RANGE}. */
  public final String code() {
    return code;
  }
}

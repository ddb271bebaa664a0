package io.leasehold.testkit;

import io.leasehold.raft.Exceptions;
import java.util.concurrent.CompletionException;

/**
 * Reports that an operation on the test cluster failed or timed out. The message names the
 * operation.
 */
public final class ClusterException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ClusterException(String message) {
    super(message);
  }

  ClusterException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Returns an exception with the cause of a future's failure. */
  static ClusterException of(CompletionException failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return new ClusterException(Exceptions.message(cause), cause);
  }
}

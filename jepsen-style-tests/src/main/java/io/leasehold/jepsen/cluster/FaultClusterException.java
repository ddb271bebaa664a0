package io.leasehold.jepsen.cluster;

/** Signals that a cluster operation failed because of the machine or the members. */
public final class FaultClusterException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public FaultClusterException(String message) {
    super(message);
  }

  public FaultClusterException(String message, Throwable cause) {
    super(message, cause);
  }
}

package io.leasehold.jepsen.cluster;

/** Signals that a cluster operation failed because of the machine or the members. */
public final class TestClusterException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public TestClusterException(String message) {
    super(message);
  }

  public TestClusterException(String message, Throwable cause) {
    super(message, cause);
  }
}

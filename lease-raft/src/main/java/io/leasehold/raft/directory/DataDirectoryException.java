package io.leasehold.raft.directory;

/**
 * Reports in one line which data directory cannot be used, why, and what to do. Nothing was
 * changed.
 */
public final class DataDirectoryException extends Exception {
  private static final long serialVersionUID = 1;

  public DataDirectoryException(String message) {
    super(message);
  }

  public DataDirectoryException(String message, Throwable cause) {
    super(message, cause);
  }
}

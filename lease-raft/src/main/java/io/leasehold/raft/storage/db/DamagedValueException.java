package io.leasehold.raft.storage.db;

/** Reports a row on disk that is not what this version wrote. The message says what it is. */
public final class DamagedValueException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public DamagedValueException(String message) {
    super(message);
  }
}

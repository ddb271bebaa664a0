package io.leasehold.raft.codec;

/**
 * Reports a committed entry that cannot be read, because it is damaged or a newer version wrote it.
 * The member must stop, since skipping the entry would make its state diverge.
 */
public final class CorruptEntryException extends Exception {
  private static final long serialVersionUID = 1;

  public CorruptEntryException(String message) {
    super(message);
  }

  public CorruptEntryException(String message, Throwable cause) {
    super(message, cause);
  }
}

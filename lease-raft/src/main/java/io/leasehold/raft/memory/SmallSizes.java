package io.leasehold.raft.memory;

/**
 * Defines up to which size a command, request or answer is small, and may use the memory that is
 * reserved from large ones. Each size covers what leases and locks need at that stage.
 */
public final class SmallSizes {
  /** Covers the command of one lease or lock, including the transaction of etcd's lock recipe. */
  public static final int COMMAND_BYTES = 4 << 10;

  /** Covers the list of a lock's waiters. With more, a few slow clients would fill the reserve. */
  public static final int ANSWER_BYTES = 64 << 10;

  /** Covers a whole batch of renewals or of lock requests. */
  public static final int REQUEST_BYTES = 256 << 10;

  private SmallSizes() {}
}

package io.leasehold.server.memory;

import io.leasehold.raft.memory.BytePool;

/**
 * Limits the heap of decoded requests that wait for a leader, for the log, or for the memory of a
 * write's answer. Any thread.
 */
public final class PendingRequestMemory {
  /** Says how far a request may fill the pool. The rest is reserved for higher priorities. */
  public enum Priority {
    LARGE_WRITE(6),
    /** May be the lock of an etcd client, but may also wait behind slow clients. */
    SMALL_HELD_WRITE(7),
    /** Renewals, locks, read barriers and other small requests on their way to the leader. */
    SMALL_ROUTED(8);

    private final int eighths;

    Priority(int eighths) {
      this.eighths = eighths;
    }
  }

  private final BytePool pool;

  public PendingRequestMemory(long bytesMax) {
    this.pool = new BytePool(bytesMax);
  }

  public boolean tryTake(long bytes, Priority priority) {
    return pool.tryResize(0, counted(bytes), pool.bytesMax() * priority.eighths / 8);
  }

  /** Counts a request again that was admitted before. */
  public void take(long bytes) {
    pool.take(counted(bytes));
  }

  public void release(long bytes) {
    pool.release(counted(bytes));
  }

  /** A request of any allowed size fits beside small ones, but a second such request does not. */
  private long counted(long bytes) {
    return Math.min(bytes, pool.bytesMax() / 2);
  }
}

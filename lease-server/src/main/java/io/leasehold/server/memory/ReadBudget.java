package io.leasehold.server.memory;

import io.leasehold.core.key.AnswerBudget;
import io.leasehold.raft.memory.SmallSizes;

/**
 * Reserves heap for the keys that one read collects for its answer. A small read reserves nothing,
 * since the number of threads limits all of them. One thread at a time.
 */
final class ReadBudget implements AnswerBudget {
  /** The most reads that resume at once while the sizes of their answers are unknown. */
  private static final int RESUMED_MAX = 4;

  private final QueuedPool pool;
  private long bytesMax;
  private long used;
  private long reserved;

  /** The size at which other reads left no room; 0 if that has not happened. */
  private long crowdedAtBytes;

  ReadBudget(QueuedPool pool) {
    this.pool = pool;
  }

  /** Sets what this read may collect even if it is alone. */
  void limitTo(long bytes) {
    bytesMax = bytes;
  }

  @Override
  public boolean take(long bytes) {
    long next = used + bytes;
    if (next > bytesMax) {
      return false;
    }
    if (next > Math.max(reserved, SmallSizes.ANSWER_BYTES) && !reserve(next)) {
      crowdedAtBytes = next;
      return false;
    }
    used = next;
    return true;
  }

  @Override
  public void release(long bytes) {
    used -= bytes;
  }

  /** Sets the reservation, unless other reads fill the pool. */
  boolean reserve(long bytes) {
    if (!pool.resize(reserved, bytes, pool.limitUnlessFull(bytes))) {
      return false;
    }
    reserved = bytes;
    return true;
  }

  boolean isCrowded() {
    return crowdedAtBytes > 0;
  }

  /**
   * Returns what to reserve for the next attempt of a crowded read. It doubles each time, and a
   * read that has reserved the whole pool cannot be crowded again.
   */
  long nextReservation() {
    return Math.min(pool.bytesMax(), Math.max(2 * crowdedAtBytes, pool.bytesMax() / RESUMED_MAX));
  }

  /** Releases everything, after an attempt. */
  void reset() {
    pool.release(reserved);
    reserved = 0;
    used = 0;
    crowdedAtBytes = 0;
  }
}

package io.leasehold.raft.jraft.log;

import io.leasehold.core.time.NanoClock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Shows other threads whether a synced write is in progress, and how long the last one took. One
 * thread writes at a time.
 */
public final class DiskWrite {
  /** Odd during a write. */
  private final AtomicLong count = new AtomicLong();

  private final NanoClock clock;
  private final SyncTime syncTime;
  private final int syncs;
  private volatile long lastNanos;

  /**
   * @param syncs how many syncs one write makes
   */
  public DiskWrite(NanoClock clock, SyncTime syncTime, int syncs) {
    this.clock = clock;
    this.syncTime = syncTime;
    this.syncs = syncs;
  }

  /** Runs a write, and returns its result. */
  <T> T run(Supplier<T> write) {
    long begunNanos = clock.nanoTime();
    count.incrementAndGet();
    try {
      return write.get();
    } finally {
      count.incrementAndGet();
      long endedNanos = clock.nanoTime();
      syncTime.written(begunNanos, endedNanos, syncs);
      lastNanos = endedNanos - begunNanos;
    }
  }

  /** Returns how long the last write took; 0 before the first. */
  public long lastNanos() {
    return lastNanos;
  }

  /** Returns the number of the write in progress; 0 if there is none. */
  public long pending() {
    long current = count.get();
    return current % 2 == 0 ? 0 : current;
  }
}

package io.leasehold.raft.jraft.log;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Shows other threads whether a synced write is in progress, and which one. One thread writes at a
 * time.
 */
public final class DiskWrite {
  /** Odd during a write. */
  private final AtomicLong count = new AtomicLong();

  void begin() {
    count.incrementAndGet();
  }

  void end() {
    count.incrementAndGet();
  }

  /** Returns the number of the write in progress; 0 if there is none. */
  public long pending() {
    long current = count.get();
    return current % 2 == 0 ? 0 : current;
  }
}

package io.leasehold.raft.jraft.apply;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the highest commit index that any client can have observed. An index is recorded here
 * before followers receive it or readers see its effect. So a read that waits for it misses nothing
 * that an earlier read has shown, on any member. Any thread.
 */
public final class ObservableCommitIndex {
  private final AtomicLong index = new AtomicLong();

  /** Records that entries up to {@code seen} are about to become visible as committed. */
  public void reaches(long seen) {
    if (seen > index.get()) {
      index.accumulateAndGet(seen, Math::max);
    }
  }

  public long index() {
    return index.get();
  }
}

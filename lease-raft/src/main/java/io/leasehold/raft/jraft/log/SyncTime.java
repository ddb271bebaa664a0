package io.leasehold.raft.jraft.log;

/**
 * Estimates how long a sync takes, as the faster of the last two. One slow sync may have met a
 * pause that is over; two in a row show a slow disk. Any thread.
 */
public final class SyncTime {
  private boolean hasSample;
  private long lastNanos;
  private long lastEndedNanos;
  private volatile long nanos;

  /** Records a write. Writes that overlap count as one, since they meet the same pause. */
  synchronized void written(long begunNanos, long endedNanos, int syncs) {
    if (hasSample && begunNanos - lastEndedNanos < 0) {
      return;
    }
    long tookNanos = (endedNanos - begunNanos) / syncs;
    nanos = hasSample ? Math.min(tookNanos, lastNanos) : tookNanos;
    hasSample = true;
    lastNanos = tookNanos;
    lastEndedNanos = endedNanos;
  }

  /** Returns the estimate; 0 before the first write. */
  public long micros() {
    return nanos / 1000;
  }
}

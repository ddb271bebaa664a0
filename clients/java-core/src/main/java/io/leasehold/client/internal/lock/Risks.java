package io.leasehold.client.internal.lock;

import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseState;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Remembers that a held key was at risk, so that work which was told to stop does not go on when
 * the lease recovers. Any thread.
 */
public final class Risks {

  private final HeldKey held;
  private final AtomicLong count = new AtomicLong();

  /** The mark at which each run in progress began. */
  private final Queue<Long> runs = new ConcurrentLinkedQueue<>();

  Risks(HeldKey held) {
    this.held = held;
  }

  void add() {
    count.incrementAndGet();
  }

  /** Returns a mark of the present, for {@link #requireNoneSince}. */
  public long mark() {
    return count.get();
  }

  /** Begins a run, within which a risk lasts. Returns the mark for {@link #endRun}. */
  public long beginRun() {
    long mark = mark();
    runs.add(mark);
    return mark;
  }

  public void endRun(long mark) {
    runs.remove(mark);
  }

  /**
   * Ensures that the key is safe now, and has been since a mark and throughout the runs in
   * progress.
   *
   * @throws LeaseLostException if not
   */
  public void requireNoneSince(long mark) {
    if (held.state() != LeaseState.ALIVE) {
      // After a pause, a renewal may arrive before the lease reports its risk.
      add();
      throw held.notSafe("nothing must begin now");
    }
    long now = mark();
    if (mark < now || runs.stream().anyMatch(begun -> begun < now)) {
      throw new LeaseLostException(
          "the lock was at risk, so its work must stop: " + held.key(), held.reason());
    }
  }
}

package io.leasehold.server.memory;

import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Counts reserved bytes against a limit, and queues the streams that wait for them. Any thread. */
final class BytePool {
  /** A stream that waits. Lower ranks are served first. */
  record Waiter(AnswerShare share, long bytes, long rank, long number) {}

  final long bytesMax;

  private final Executor grants;
  private final AtomicLong taken = new AtomicLong();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicBoolean isGrantPlanned = new AtomicBoolean();
  private final AtomicBoolean hasRefused = new AtomicBoolean();

  /** At most one for each open stream. */
  private final Set<Waiter> waiters =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(Waiter::rank).thenComparingLong(Waiter::number));

  private volatile boolean isScarce;

  /**
   * @param grants runs one task at a time
   */
  BytePool(long bytesMax, Executor grants) {
    this.bytesMax = bytesMax;
    this.grants = grants;
  }

  /** Changes a reservation, unless it would grow beyond a limit. A single one always fits. */
  boolean resize(long from, long to, long limit) {
    long before;
    do {
      before = taken.get();
      if (to > from && before > from && before - from + to > limit) {
        hasRefused.set(true);
        return false;
      }
    } while (!taken.compareAndSet(before, before - from + to));
    if (to < from) {
      planGrants();
    }
    return true;
  }

  long taken() {
    return taken.get();
  }

  boolean hasWaiters() {
    return !waiters.isEmpty();
  }

  Waiter enqueue(AnswerShare share, long bytes, long rank) {
    Waiter waiter = new Waiter(share, bytes, rank, numbers.incrementAndGet());
    waiters.add(waiter);
    planGrants();
    return waiter;
  }

  void remove(Waiter waiter) {
    waiters.remove(waiter);
    planGrants();
  }

  private void planGrants() {
    if (hasWaiters() && isGrantPlanned.compareAndSet(false, true)) {
      grants.execute(this::grant);
    }
  }

  private void grant() {
    isGrantPlanned.set(false);
    for (Waiter waiter : waiters) {
      if (!waiter.share().grant(waiter)) {
        return;
      }
    }
  }

  /** Records whether any call has lacked memory since the previous sample. */
  void sample() {
    isScarce = hasRefused.getAndSet(false) || hasWaiters();
  }

  boolean isScarce() {
    return isScarce;
  }
}

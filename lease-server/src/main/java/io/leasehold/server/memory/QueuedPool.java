package io.leasehold.server.memory;

import io.leasehold.raft.memory.BytePool;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Queues the calls that wait for a {@link BytePool}, and offers them released bytes. Any thread.
 */
final class QueuedPool {
  /**
   * A call that waits. Lower ranks are served first.
   *
   * @param grant reserves the bytes and leaves the queue, or returns false to wait longer
   */
  record Waiter(QueuedPool queue, Predicate<Waiter> grant, long rank, long number) {
    void leave() {
      queue.waiters.remove(this);
      queue.planGrants();
    }
  }

  private final BytePool pool;
  private final Executor grants;
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicBoolean isGrantPlanned = new AtomicBoolean();
  private final AtomicBoolean hasRefused = new AtomicBoolean();

  /** At most one for each open call. */
  private final Set<Waiter> waiters =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(Waiter::rank).thenComparingLong(Waiter::number));

  private volatile boolean isScarce;

  /**
   * @param grants runs one task at a time
   */
  QueuedPool(long bytesMax, Executor grants) {
    this.pool = new BytePool(bytesMax);
    this.grants = grants;
  }

  /** As {@link BytePool#tryResize}. */
  boolean resize(long from, long to, long limit) {
    if (!pool.tryResize(from, to, limit)) {
      hasRefused.set(true);
      return false;
    }
    if (to < from) {
      planGrants();
    }
    return true;
  }

  void release(long bytes) {
    if (bytes > 0) {
      pool.release(bytes);
      planGrants();
    }
  }

  long bytesMax() {
    return pool.bytesMax();
  }

  long limitUnlessFull(long bytes) {
    return pool.limitUnlessFull(bytes);
  }

  long taken() {
    return pool.taken();
  }

  boolean hasWaiters() {
    return !waiters.isEmpty();
  }

  Waiter enqueue(Predicate<Waiter> grant, long rank) {
    Waiter waiter = new Waiter(this, grant, rank, numbers.incrementAndGet());
    waiters.add(waiter);
    planGrants();
    return waiter;
  }

  private void planGrants() {
    if (hasWaiters() && isGrantPlanned.compareAndSet(false, true)) {
      AnswerMemory.run(grants, this::grant);
    }
  }

  private void grant() {
    isGrantPlanned.set(false);
    for (Waiter waiter : waiters) {
      if (!waiter.grant().test(waiter)) {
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

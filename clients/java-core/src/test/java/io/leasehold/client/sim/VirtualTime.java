package io.leasehold.client.sim;

import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;

/**
 * Runs tasks in the order of their instants, when a test advances the time. Any thread adds tasks.
 */
public final class VirtualTime implements MonotonicClock, Executor {
  private record Task(long atNanos, long order, Runnable run) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::order));
  private volatile long nowNanos = 1_000_000;
  private long order;

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  @Override
  public void execute(Runnable task) {
    after(0, task);
  }

  public synchronized void after(long nanos, Runnable task) {
    tasks.add(new Task(nowNanos + Math.max(0, nanos), order++, task));
  }

  /** Advances the time, and runs {@code afterEach} after each task. */
  public void pass(Duration time, Runnable afterEach) {
    long end = nowNanos + time.toNanos();
    for (Runnable task; (task = next(end)) != null; afterEach.run()) {
      task.run();
    }
  }

  /** Advances the time, and runs nothing. */
  public synchronized void skip(Duration time) {
    nowNanos += time.toNanos();
  }

  private synchronized Runnable next(long end) {
    boolean isDue = !tasks.isEmpty() && tasks.peek().atNanos <= end;
    nowNanos = Math.max(nowNanos, isDue ? tasks.peek().atNanos : end);
    return isDue ? tasks.remove().run : null;
  }
}

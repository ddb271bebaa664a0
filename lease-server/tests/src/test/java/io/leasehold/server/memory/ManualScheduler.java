package io.leasehold.server.memory;

import io.leasehold.core.time.NanoClock;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs scheduled tasks on the test's thread, by a clock that the test advances. */
final class ManualScheduler extends ScheduledThreadPoolExecutor implements NanoClock {
  private record Task(Runnable action, long dueNanos, long number, Future<?> handle) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));
  private long nowNanos;
  private long numbers;

  ManualScheduler() {
    super(1);
  }

  @Override
  public long nanoTime() {
    return nowNanos;
  }

  /** Also gets the tasks of {@link #execute}. The result only serves to cancel the task. */
  @Override
  public ScheduledFuture<?> schedule(Runnable action, long delay, TimeUnit unit) {
    ScheduledFuture<?> handle = super.schedule(() -> {}, 1, TimeUnit.DAYS);
    tasks.add(new Task(action, nowNanos + unit.toNanos(delay), numbers++, handle));
    return handle;
  }

  void passSeconds(long seconds) {
    nowNanos += TimeUnit.SECONDS.toNanos(seconds);
    runDue();
  }

  void runDue() {
    while (!tasks.isEmpty() && tasks.element().dueNanos() <= nowNanos) {
      Task task = tasks.remove();
      if (!task.handle().isCancelled()) {
        task.action().run();
      }
    }
  }
}

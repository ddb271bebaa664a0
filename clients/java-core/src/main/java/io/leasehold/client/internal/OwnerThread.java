package io.leasehold.client.internal;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.internal.time.MonotonicClock;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks on the single thread that owns a client's state and timers. Tasks must not block.
 * Tasks submitted after close are dropped.
 */
public final class OwnerThread implements Owner, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OwnerThread.class);
  private static final long END_SECONDS_MAX = 5;

  private final MonotonicClock clock;
  private final ScheduledThreadPoolExecutor executor;

  public OwnerThread(String name, MonotonicClock clock, ClientThreads threads) {
    this.clock = clock;
    this.executor =
        new ScheduledThreadPoolExecutor(
            1,
            task -> threads.adopt(new Thread(task, name)),
            new ThreadPoolExecutor.DiscardPolicy());
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public void execute(Runnable task) {
    executor.execute(guarded(task));
  }

  @Override
  @CanIgnoreReturnValue
  public Future<?> executeAt(long nanos, Runnable task) {
    return executor.schedule(
        guarded(task), Math.max(0, nanos - clock.nanoTime()), TimeUnit.NANOSECONDS);
  }

  private static Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RejectedExecutionException e) {
        LOG.debug("a callback came after its executor was shut down", e);
      } catch (RuntimeException | Error e) {
        LOG.error("a task of the client failed", e);
      }
    };
  }

  /** Runs the submitted tasks, but no timers, and ends the thread. */
  @Override
  public void close() {
    executor.shutdown();
    try {
      if (!executor.awaitTermination(END_SECONDS_MAX, TimeUnit.SECONDS)) {
        LOG.warn("a task of the client does not end");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.leasehold.server.wiring;

import io.leasehold.server.admin.StatusPages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;

/**
 * Owns the thread pools of a member's services, so that one call stops them all. {@code
 * docs/internals/threads.md} says what runs on each. A pool starts its threads on first use.
 */
public final class ServerThreads implements AutoCloseable {
  /** One reader for old history, and one for previous key values. */
  private static final int WATCH_READERS = 2;

  private final List<ExecutorService> all = new ArrayList<>();

  final ScheduledExecutorService router = timer("router");
  public final ScheduledExecutorService spaceQuota = timer("space-quota");
  final ScheduledExecutorService insight = timer("insight");
  public final ExecutorService forwardAnswers = pool("forward-answers", 1);
  public final ExecutorService leaseLists = pool("lease-lists", 1);
  public final ExecutorService bulkReads = pool("bulk-reads", 1);
  final ExecutorService largeRanges =
      pool("large-ranges", Math.max(2, Runtime.getRuntime().availableProcessors() / 2));
  final ExecutorService maintenance = pool("maintenance", 1);
  final ExecutorService watchDispatch = pool("watch-dispatch", 1);
  final ExecutorService watchReads = pool("watch-reads", WATCH_READERS);
  public final ExecutorService scrapes = owned(StatusPages.scrapes(named("metrics")));

  /** Returns a factory of daemon threads with this name. */
  static ThreadFactory named(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  private ScheduledExecutorService timer(String name) {
    ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, named(name));
    // The time limit of a waiter is mostly cancelled, and may be hours away.
    timer.setRemoveOnCancelPolicy(true);
    return owned(timer);
  }

  private ExecutorService pool(String name, int threads) {
    return owned(Executors.newFixedThreadPool(threads, named(name)));
  }

  private <T extends ExecutorService> T owned(T executor) {
    all.add(executor);
    return executor;
  }

  @Override
  public void close() {
    all.forEach(ExecutorService::shutdownNow);
  }
}

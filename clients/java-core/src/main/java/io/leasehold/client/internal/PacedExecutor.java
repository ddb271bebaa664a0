package io.leasehold.client.internal;

import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs a burst of brief tasks on few threads. A task that blocks for long stops counting against
 * them, since it may wait for a later task. Any thread.
 */
public final class PacedExecutor implements Executor, AutoCloseable {
  private static final int BRIEF_TASKS_MAX = 64;
  private static final long BRIEF_NANOS = Duration.ofMillis(100).toNanos();

  private final Executor threads;
  private final Owner owner;
  private final MonotonicClock clock;

  /** Bounded by the calls in flight. */
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  private final Set<Runner> brief = new HashSet<>();
  private boolean isCheckPlanned;
  private boolean isClosed;

  /** {@code threads} must start each task at once. The tasks must not throw. */
  public PacedExecutor(Executor threads, Owner owner, MonotonicClock clock) {
    this.threads = threads;
    this.owner = owner;
    this.clock = clock;
  }

  @Override
  public synchronized void execute(Runnable task) {
    waiting.add(task);
    startRunners();
  }

  private synchronized void startRunners() {
    while (!waiting.isEmpty() && (isClosed || brief.size() < BRIEF_TASKS_MAX)) {
      Runner runner = new Runner();
      Runnable first = waiting.remove();
      brief.add(runner);
      threads.execute(() -> runner.run(first));
    }
    if (!waiting.isEmpty() && !isCheckPlanned) {
      isCheckPlanned = true;
      owner.executeAt(clock.nanoTime() + BRIEF_NANOS, this::check);
    }
  }

  private synchronized void check() {
    isCheckPlanned = false;
    long now = clock.nanoTime();
    brief.removeIf(runner -> now - runner.begunNanos >= BRIEF_NANOS);
    startRunners();
  }

  private synchronized @Nullable Runnable next(Runner runner) {
    if (waiting.isEmpty()) {
      brief.remove(runner);
    }
    runner.begunNanos = clock.nanoTime();
    return waiting.poll();
  }

  /** Starts all tasks at once from now on, because timers have stopped. */
  @Override
  public synchronized void close() {
    isClosed = true;
    startRunners();
  }

  /** Runs tasks until none waits. */
  private final class Runner {
    long begunNanos = clock.nanoTime();

    void run(Runnable first) {
      for (Runnable task = first; task != null; task = next(this)) {
        task.run();
        // An interrupt was meant for that task alone.
        Thread.interrupted();
      }
    }
  }
}

package io.leasehold.client.internal;

import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Submits tasks to the user's executor, with a fallback for tasks that it rejects, runs inline, or
 * does not start within half a second. Each task runs once. Any thread.
 */
final class FallbackExecutor implements Executor, AutoCloseable {
  /** A task is late if it has not started by the second check after submission. */
  private static final long LOOK_NANOS = Duration.ofMillis(250).toNanos();

  private final Executor given;
  private final Executor reserve;
  private final Owner owner;
  private final MonotonicClock clock;

  /** Tasks submitted since the last check that did not start at once. */
  private List<Once> young = new ArrayList<>();

  /** Tasks submitted between the last two checks. */
  private List<Once> old = new ArrayList<>();

  private boolean isLooking;
  private boolean isClosed;

  FallbackExecutor(Executor given, Executor reserve, Owner owner, MonotonicClock clock) {
    this.given = given;
    this.reserve = reserve;
    this.owner = owner;
    this.clock = clock;
  }

  @Override
  public void execute(Runnable task) {
    Once once = new Once(task);
    once.submit(given, reserve);
    if (!once.hasBegun() && !watch(once)) {
      reserve.execute(once);
    }
  }

  /** Schedules a check that a task has started; false if checks have stopped. */
  private synchronized boolean watch(Once once) {
    if (isClosed) {
      return false;
    }
    young.add(once);
    if (!isLooking) {
      isLooking = true;
      lookLater();
    }
    return true;
  }

  private void lookLater() {
    owner.executeAt(clock.nanoTime() + LOOK_NANOS, this::look);
  }

  private void look() {
    List<Once> late;
    synchronized (this) {
      late = old;
      old = young;
      young = new ArrayList<>();
      isLooking = !old.isEmpty();
      if (isLooking) {
        lookLater();
      }
    }
    runElsewhere(late);
  }

  private void runElsewhere(List<Once> tasks) {
    tasks.stream().filter(once -> !once.hasBegun()).forEach(reserve::execute);
  }

  /** Waits for the given executor no longer. */
  @Override
  public void close() {
    List<Once> left = new ArrayList<>();
    synchronized (this) {
      isClosed = true;
      left.addAll(old);
      left.addAll(young);
      old.clear();
      young.clear();
    }
    runElsewhere(left);
  }
}

package io.leasehold.testkit;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.core.time.NanoClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Blocks threads until a condition on the cluster holds. Any thread. */
final class ConditionWaiter {
  /** Polling interval for changes without a notification, such as a follower applying an entry. */
  private static final long LOOK_AGAIN_NANOS = 5_000_000;

  private final NanoClock clock;
  private final Duration patience;
  private long count;

  ConditionWaiter(NanoClock clock, Duration patience) {
    this.clock = clock;
    this.patience = patience;
  }

  /** Wakes the waiters to check their conditions again. */
  synchronized void changed() {
    count++;
    notifyAll();
  }

  Duration patience() {
    return patience;
  }

  private synchronized long count() {
    return count;
  }

  /**
   * Waits for a value and returns it.
   *
   * @param what describes the awaited condition and the current state
   * @throws ClusterException on timeout
   */
  @CanIgnoreReturnValue
  <T> T await(Supplier<@Nullable T> value, Supplier<String> what) {
    long deadlineNanos = clock.nanoTime() + patience.toNanos();
    while (true) {
      long seen = count();
      T found = value.get();
      if (found != null) {
        return found;
      }
      if (clock.nanoTime() - deadlineNanos >= 0) {
        throw new ClusterException("not within " + patience.toSeconds() + " s: " + what.get());
      }
      awaitChangeAfter(seen, what);
    }
  }

  /**
   * Waits for a future and returns its result.
   *
   * @throws ClusterException on timeout, or with the cause of the future's failure
   */
  @CanIgnoreReturnValue
  <T> T await(CompletableFuture<T> future, Supplier<String> what) {
    CompletableFuture<T> told = future.whenComplete((value, error) -> changed());
    try {
      return await(() -> told.getNow(null), what);
    } catch (CompletionException e) {
      throw ClusterException.of(e);
    }
  }

  private synchronized void awaitChangeAfter(long seen, Supplier<String> what) {
    try {
      if (count == seen) {
        TimeUnit.NANOSECONDS.timedWait(this, LOOK_AGAIN_NANOS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClusterException("interrupted while waiting: " + what.get(), e);
    }
  }
}

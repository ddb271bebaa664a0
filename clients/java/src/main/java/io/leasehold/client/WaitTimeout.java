package io.leasehold.client;

import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Limits how long a caller waits, counted from when this is created. Any thread. */
final class WaitTimeout {
  private static final Duration MAX = Duration.ofDays(36_500);

  private final MonotonicClock clock;
  private final long beginNanos;
  private final long untilNanos;
  private final boolean isEndless;
  private final boolean isInterruptible;

  private WaitTimeout(MonotonicClock clock, @Nullable Duration most, boolean isInterruptible) {
    this.isInterruptible = isInterruptible;
    this.clock = clock;
    this.isEndless = most == null;
    this.beginNanos = clock.nanoTime();
    this.untilNanos = most == null ? 0 : beginNanos + nanos(most);
  }

  static WaitTimeout endless(MonotonicClock clock) {
    return new WaitTimeout(clock, null, true);
  }

  /** Returns an infinite timeout that ignores interrupts and preserves the interrupt flag. */
  static WaitTimeout uninterruptible(MonotonicClock clock) {
    return new WaitTimeout(clock, null, false);
  }

  static WaitTimeout of(MonotonicClock clock, Duration most) {
    return new WaitTimeout(clock, most, true);
  }

  /** Returns a duration in nanoseconds, capped so that instants stay comparable. */
  static long nanos(Duration duration) {
    return (duration.compareTo(MAX) < 0 ? duration : MAX).toNanos();
  }

  boolean isEndless() {
    return isEndless;
  }

  /**
   * Waits for the response to a request.
   *
   * @throws TimeoutException if it does not come in time
   * @throws LeaseholdException if the request fails
   */
  <A> A await(CompletableFuture<A> answer) throws InterruptedException, TimeoutException {
    try {
      if (!isInterruptible) {
        return answer.join();
      }
      return isEndless ? answer.get() : answer.get(leftNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | CompletionException e) {
      if (e.getCause() instanceof LeaseholdException failure) {
        // Shows the caller's stack as well as where the request failed.
        failure.addSuppressed(new Throwable("called from"));
        throw failure;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  /** Waits for something that cannot fail; false on timeout. */
  boolean isMetBy(CompletableFuture<Void> end) throws InterruptedException {
    try {
      Void unused = await(end);
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  long elapsedNanos() {
    return clock.nanoTime() - beginNanos;
  }

  /** Returns what is left, at least 0. */
  long leftNanos() {
    return isEndless ? Long.MAX_VALUE : Math.max(0, untilNanos - clock.nanoTime());
  }
}

package io.leasehold.client.internal;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.client.internal.time.MonotonicClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/**
 * Runs a client's timers on its owner thread. Any thread.
 *
 * @param isClosed whether the client was closed, or is being closed
 */
public record Scheduler(
    MonotonicClock clock, Owner owner, JitterSource jitter, BooleanSupplier isClosed) {
  /** Runs a task on the owner thread after a time; the result cancels it. */
  @CanIgnoreReturnValue
  public Future<?> after(long nanos, Runnable task) {
    return owner.executeAt(clock.nanoTime() + nanos, task);
  }

  /** Returns whether a future completes within a time; a direct future. */
  public CompletableFuture<Boolean> within(long nanos, CompletableFuture<?> end) {
    CompletableFuture<Boolean> isInTime = end.handle((result, failure) -> true);
    if (nanos <= 0) {
      isInTime.complete(false);
    } else if (!isInTime.isDone()) {
      Future<?> timer = after(nanos, () -> isInTime.complete(false));
      var unused = isInTime.thenRun(() -> timer.cancel(false));
    }
    return isInTime;
  }
}

package io.leasehold.client;

import static java.util.Objects.requireNonNull;

import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.lock.WorkScope;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Wakes threads that wait for a change. Unlike a monitor, it does not pin a virtual thread to its
 * carrier. Any thread.
 */
final class ChangeSignal {
  /** Not every change is signalled: a lease also changes with the time. */
  private static final long LOOK_NANOS = Duration.ofMillis(250).toNanos();

  private final AtomicReference<CountDownLatch> next = new AtomicReference<>(new CountDownLatch(1));

  /** Returns a latch that the next change opens. Take it before checking the condition. */
  CountDownLatch next() {
    return requireNonNull(next.get());
  }

  /** Waits until a condition holds, or the timeout has passed. */
  void await(BooleanSupplier condition, WaitTimeout timeout) throws InterruptedException {
    for (var change = next();
        !condition.getAsBoolean() && timeout.leftNanos() > 0;
        change = next()) {
      CountDownLatch latch = change;
      long nanos = Math.min(timeout.leftNanos(), LOOK_NANOS);
      WorkScope.await(() -> latch.await(nanos, TimeUnit.NANOSECONDS));
    }
  }

  void signal() {
    next.getAndSet(new CountDownLatch(1)).countDown();
  }
}

package io.leasehold.client;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Wakes threads that wait for a change. Unlike a monitor, it does not pin a virtual thread to its
 * carrier. Any thread.
 */
final class ChangeSignal {
  private final AtomicReference<CountDownLatch> next = new AtomicReference<>(new CountDownLatch(1));

  /** Returns a latch that the next change opens. Take it before checking the condition. */
  CountDownLatch next() {
    return requireNonNull(next.get());
  }

  void signal() {
    next.getAndSet(new CountDownLatch(1)).countDown();
  }
}

package io.leasehold.jepsen.client;

/** Provides a run's single clock, in nanoseconds since its creation. Thread-safe. */
public final class RunClock {
  private final long startNanos = System.nanoTime();

  public long nowNanos() {
    return System.nanoTime() - startNanos;
  }
}

package io.leasehold.jepsen.client;

/**
 * Provides the one clock by which a fault run timestamps its trace, in nanoseconds since its
 * creation. Thread-safe.
 */
public final class RunClock {
  private final long startNanos = System.nanoTime();

  public long nowNanos() {
    return System.nanoTime() - startNanos;
  }
}

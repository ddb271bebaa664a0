package io.leasehold.client.internal.time;

/**
 * Provides this process's monotonic time, which keeps advancing while the machine is suspended.
 * Values are compared by subtraction. Any thread may read it.
 */
@FunctionalInterface
public interface MonotonicClock {
  /** Returns the current reading in nanoseconds. */
  long nanoTime();
}

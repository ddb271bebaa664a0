package io.leasehold.bench.wide;

import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * Runs one feature at a time through one interface. Each step may throw a {@link CellException},
 * which ends the feature. Main thread only.
 */
interface Driver extends AutoCloseable {
  /**
   * Counts the calls of one run.
   *
   * @param total what the calls have added up, for {@link Feature.Unit#SHARE}
   */
  record Calls(long count, long total) {}

  /** Prepares a feature. Returns false if the interface does not have it. */
  boolean begin(Feature feature, int size) throws InterruptedException;

  /** Repeats the feature's call for a time, and at least once. */
  Calls run(Duration time) throws InterruptedException;

  /** Releases what the feature holds. */
  default void end() throws InterruptedException {}

  /** Returns a supplier of the interface's CPU time from now on, in seconds. */
  DoubleSupplier startCpuClock();

  @Override
  default void close() {}

  /** Implements {@link #run} for a call that this process makes. */
  static Calls repeat(Duration time, Runnable call) {
    long endNanos = System.nanoTime() + time.toNanos();
    long count = 0;
    do {
      call.run();
      count++;
    } while (System.nanoTime() - endNanos < 0);
    return new Calls(count, 0);
  }
}

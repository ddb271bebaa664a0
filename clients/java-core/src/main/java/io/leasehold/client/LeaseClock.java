package io.leasehold.client;

import io.leasehold.client.internal.time.SystemMonotonicClock;

/** Reads the clock that all clients in this process use for lease deadlines. Thread-safe. */
public final class LeaseClock {
  private LeaseClock() {}

  /**
   * Returns {@link System#nanoTime} plus the time that it missed while the machine was suspended,
   * if the system reports that. Compare values by subtraction.
   */
  public static long nanoTime() {
    return SystemMonotonicClock.shared().nanoTime();
  }
}

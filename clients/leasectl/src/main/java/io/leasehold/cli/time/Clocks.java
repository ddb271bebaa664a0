package io.leasehold.cli.time;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Reads this machine's clocks, and sleeps. Any thread. */
public interface Clocks {
  /** Returns nanoseconds of the monotonic clock. */
  long nanoTime();

  /** Returns milliseconds since 1970 by the wall clock, which may jump; no lock depends on it. */
  long wallMillis();

  /** Returns after a time, or earlier when the thread is interrupted. */
  void pause(Duration most) throws InterruptedException;

  /** Returns the real clocks. */
  static Clocks system() {
    return system(System::nanoTime);
  }

  /** Returns the system clocks, with the given monotonic clock instead of the JDK's. */
  static Clocks system(LongSupplier monotonic) {
    return new Clocks() {
      @Override
      public long nanoTime() {
        return monotonic.getAsLong();
      }

      @Override
      public long wallMillis() {
        return System.currentTimeMillis();
      }

      @Override
      public void pause(Duration most) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(most.toNanos());
      }
    };
  }
}

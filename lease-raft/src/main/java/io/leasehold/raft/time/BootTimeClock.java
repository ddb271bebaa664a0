package io.leasehold.raft.time;

import io.leasehold.core.time.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the system's monotonic clock that includes the time for which the machine was suspended.
 *
 * <p>{@link System#nanoTime} stops during suspension on Linux and macOS, so a resumed leader would
 * trust a leadership that ended long ago (rules S3, S6). This is the one place that reads a clock.
 * Any thread.
 */
public final class BootTimeClock implements NanoClock {
  private static final Logger LOG = LoggerFactory.getLogger(BootTimeClock.class);

  /** Constant, so that the compiler inlines the reader. */
  private static final NanoClock READER = reader();

  @Override
  public long nanoTime() {
    return READER.nanoTime();
  }

  /** Returns whether the clock advances while the machine is suspended. */
  public static boolean countsSuspension() {
    return !(READER instanceof ProcessTime);
  }

  private static NanoClock reader() {
    int clockId = clockId(System.getProperty("os.name", ""));
    if (clockId < 0) {
      return new ProcessTime();
    }
    try {
      return Runtime.version().feature() >= ForeignClock.JAVA_FEATURE_MIN
          ? new ForeignClock(clockId)
          : new JnaClock(clockId);
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      LOG.warn(
          "cannot read the clock that counts suspended time: {}; if this machine is suspended,"
              + " leases are extended by the time spent suspended, and responses may briefly be stale",
          e.toString());
      return new ProcessTime();
    }
  }

  /** Returns the number of that clock for clock_gettime, or -1 where nanoTime is that clock. */
  private static int clockId(String system) {
    if (system.startsWith("Linux")) {
      return 7; // CLOCK_BOOTTIME
    }
    return system.startsWith("Mac") ? 4 : -1; // CLOCK_MONOTONIC_RAW
  }

  /** Reads the clock of the JVM. */
  private static final class ProcessTime implements NanoClock {
    @Override
    public long nanoTime() {
      return System.nanoTime();
    }
  }
}

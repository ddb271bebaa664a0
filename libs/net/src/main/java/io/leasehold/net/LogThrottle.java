package io.leasehold.net;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits a client-triggered log message to one per minute, and counts the suppressed ones. Any
 * thread.
 */
public final class LogThrottle {
  /** Returned by {@link #next} when the message is suppressed. */
  public static final long SILENT = -1;

  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final LongSupplier nanoTime;
  private boolean isFirst = true;
  private long lastNanos;
  private long heldBack;

  public LogThrottle(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Returns how many messages were suppressed before the one to log now, or {@link #SILENT}. */
  public synchronized long next() {
    long nowNanos = nanoTime.getAsLong();
    if (!isFirst && nowNanos - lastNanos < INTERVAL_NANOS) {
      heldBack++;
      return SILENT;
    }
    isFirst = false;
    lastNanos = nowNanos;
    long count = heldBack;
    heldBack = 0;
    return count;
  }

  /** Returns the end of a log line that stands for others too; empty if there were none. */
  public static String suppressed(long others) {
    return others == 0 ? "" : " (similar warnings suppressed: " + others + ")";
  }
}

package io.leasehold.net;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Reserves file descriptors for storage by limiting connections, because a member whose storage
 * cannot open a file must stop.
 *
 * <p>Counting open files gets slower as they grow, so this counts connections, and counts files
 * only near the limit. Any thread.
 */
public final class FileDescriptorBudget {
  /**
   * File descriptors withheld from clients: for the table files of both databases, snapshots, logs
   * and peer connections.
   */
  static final int RESERVED = 448;

  /** Of a small limit, storage gets this part. */
  private static final int RESERVED_FRACTION_MAX = 2;

  private static final long COUNT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final LongSupplier nanoTime;
  private final LongSupplier open;
  private final long clientsMax;
  private long estimate;
  private long countedNanos;

  /**
   * @param open counts the open files
   * @param max the limit on open files
   */
  FileDescriptorBudget(LongSupplier nanoTime, LongSupplier open, long max) {
    this.nanoTime = nanoTime;
    this.open = open;
    this.clientsMax = max - Math.min(RESERVED, max / RESERVED_FRACTION_MAX);
    this.estimate = open.getAsLong();
    this.countedNanos = nanoTime.getAsLong();
  }

  /** Returns the instance for this process; unlimited if the system has no readable limit. */
  public static FileDescriptorBudget ofProcess(LongSupplier nanoTime) {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      return new FileDescriptorBudget(
          nanoTime, system::getOpenFileDescriptorCount, system.getMaxFileDescriptorCount());
    }
    return new FileDescriptorBudget(nanoTime, () -> 0, Long.MAX_VALUE);
  }

  /** Returns whether a client may keep the file descriptor that it just opened. */
  synchronized boolean mayKeepOneMore() {
    estimate++;
    if (estimate <= clientsMax) {
      return true;
    }
    // Some files may have been closed since the last count.
    long nowNanos = nanoTime.getAsLong();
    if (nowNanos - countedNanos >= COUNT_INTERVAL_NANOS) {
      countedNanos = nowNanos;
      estimate = open.getAsLong();
    }
    return estimate <= clientsMax;
  }
}

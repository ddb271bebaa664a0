package io.leasehold.jepsen.trace;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Holds the sizes of a run with large values, and the bounds that the manual derives from them.
 *
 * @param bytesPerSecond how much the writers of large values try to write
 */
public record Sizes(
    int valueBytes, int bytesPerSecond, int heapMebibytes, int quotaMebibytes, int diskMebibytes)
    implements Entry {
  /** The Helm chart's defaults, with a load that writes four times the quota in an hour. */
  static final Sizes CHART = new Sizes(500_000, 2_500_000, 410, 2048, 8192);

  /** The default of max-request-bytes, less room for the key. */
  public static final int VALUE_BYTES_MAX = (1536 << 10) - 64;

  private static final List<Integer> VALUES = List.of(100_000, 500_000, 1 << 20, VALUE_BYTES_MAX);
  private static final List<Integer> HEAPS = List.of(96, 96, 128, 256);
  private static final List<Integer> QUOTAS = List.of(32, 64, 256, 512);
  private static final int BYTES_PER_SECOND = 5_000_000;
  private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Draws sizes. The disk is the smallest that the quota allows. */
  static Sizes draw(long seed) {
    SplittableRandom random = new SplittableRandom(seed).split();
    int quota = any(QUOTAS, random);
    return new Sizes(
        any(VALUES, random), BYTES_PER_SECOND, any(HEAPS, random), quota, diskMebibytesMin(quota));
  }

  public Sizes withDefaultQuota() {
    return new Sizes(
        valueBytes, bytesPerSecond, heapMebibytes, CHART.quotaMebibytes, CHART.diskMebibytes);
  }

  private static int any(List<Integer> choices, SplittableRandom random) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns the size of a disk that must suffice for a quota. */
  public static int diskMebibytesMin(int quotaMebibytes) {
    return quotaMebibytes * 7 / 2 + 128;
  }

  /** Returns the bound on the Raft log's folder. A leader keeps more for a follower that lags. */
  public int logMebibytesMax(boolean isLeader) {
    return quotaMebibytes / 4 + 96 + (isLeader ? quotaMebibytes : 0);
  }

  /** Returns the bound on the whole data directory. */
  public int dataMebibytesMax(boolean isLeader) {
    return quotaMebibytes * 5 / 2 + 128 + (isLeader ? 2 * quotaMebibytes : 0);
  }

  /**
   * Returns after how many writes a former leader has taken enough snapshots to be as small as a
   * follower.
   */
  public int shrinkMebibytes() {
    return quotaMebibytes / 4 + 16;
  }

  /** Returns the bound on resident memory. */
  public int memoryMebibytesMax() {
    return 2 * heapMebibytes + 200;
  }

  /**
   * Returns whether writers rest at a time of the run. The rate of drawn sizes saturates a small
   * machine, where a lagging member could otherwise never catch up.
   */
  public boolean isResting(long nanos) {
    return !equals(CHART) && nanos / BURST_NANOS % 2 == 1;
  }

  public long heapBytes() {
    return (long) heapMebibytes << 20;
  }

  public String quotaFlag() {
    return "--quota-backend-bytes=" + ((long) quotaMebibytes << 20);
  }

  @Override
  public String toString() {
    return "values of %d bytes, heap %d MiB, quota %d MiB"
        .formatted(valueBytes, heapMebibytes, quotaMebibytes);
  }
}

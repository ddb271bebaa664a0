package io.leasehold.bench.etcd;

import java.util.ArrayList;
import java.util.List;

/**
 * Represents leases with consecutive IDs, so that a response's ID gives the lease's index.
 *
 * @param firstId the first lease's ID
 */
public record LeaseRange(long firstId, int count) {
  /** Large enough that all IDs in the range have the same encoded length. */
  private static final long LARGE = 1L << 62;

  /** Spacing between ranges, so that they never overlap. */
  private static final int COUNT_MAX = 1 << 24;

  public LeaseRange {
    if (count < 1 || count > COUNT_MAX) {
      throw new IllegalArgumentException(count + " leases");
    }
  }

  /**
   * Returns a range that overlaps no other.
   *
   * @param number which range of this run it is
   * @param run a random number of this run
   */
  public static LeaseRange numbered(int run, int number, int count) {
    long runBits = (run & 0x3fff_ffffL) << 32;
    return new LeaseRange(LARGE + runBits + Integer.toUnsignedLong(number) * COUNT_MAX, count);
  }

  public long id(int index) {
    return firstId + index;
  }

  /** Returns which lease has an ID. */
  public int index(long id) {
    return (int) (id - firstId);
  }

  /** Splits the range into parts whose sizes differ by at most one. */
  public List<LeaseRange> split(int parts) {
    if (parts < 1 || parts > count) {
      throw new IllegalArgumentException(count + " leases in " + parts + " parts");
    }
    List<LeaseRange> split = new ArrayList<>();
    int begin = 0;
    for (int i = 1; i <= parts; i++) {
      int end = (int) ((long) count * i / parts);
      split.add(new LeaseRange(firstId + begin, end - begin));
      begin = end;
    }
    return split;
  }
}

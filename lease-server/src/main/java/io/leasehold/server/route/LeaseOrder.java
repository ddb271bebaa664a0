package io.leasehold.server.route;

import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.LongStream;

/** Sorts lease IDs by remaining TTL, shortest first, for lease listings. Any thread. */
public final class LeaseOrder {
  private LeaseOrder() {}

  /** Returns the IDs of all leases in a table, by ID. */
  public static long[] byId(LeaseTable leases) {
    LongStream.Builder ids = LongStream.builder();
    leases.forEach(lease -> ids.add(lease.id()));
    // A lease that ends and comes back while the table is read may be seen twice.
    return ids.build().sorted().distinct().toArray();
  }

  /**
   * Returns the IDs of all leases in the table of a leader. Leases without a deadline come first:
   * they are ending, new, or not yet visited after an election.
   */
  public static long[] byTimeLeft(LeaseTable leases) {
    long[] ids = byId(leases);
    long[] deadlines = new long[ids.length];
    long anyNanos = 0;
    for (int i = 0; i < ids.length; i++) {
      Lease lease = leases.get(ids[i]);
      long word = lease == null ? 0 : lease.word();
      boolean hasDeadline = lease != null && Lease.isScheduled(word);
      deadlines[i] = hasDeadline ? Lease.deadlineNanos(word) : Long.MIN_VALUE;
      anyNanos = hasDeadline ? deadlines[i] : anyNanos;
    }
    return sorted(ids, deadlines, anyNanos);
  }

  /**
   * Sorts numbers instead of objects: each packs a deadline, at the precision that fits, and a
   * position.
   *
   * @param anyNanos one of the deadlines; the clock's zero may lie between them
   */
  private static long[] sorted(long[] ids, long[] deadlines, long anyNanos) {
    long first = 0;
    long last = 0;
    for (long deadline : deadlines) {
      if (deadline != Long.MIN_VALUE) {
        first = Math.min(first, deadline - anyNanos);
        last = Math.max(last, deadline - anyNanos);
      }
    }
    int positionBits = Integer.SIZE - Integer.numberOfLeadingZeros(ids.length);
    int deadlineBits = Long.SIZE - Long.numberOfLeadingZeros(last - first + 1);
    int dropped = Math.max(0, deadlineBits + positionBits - (Long.SIZE - 1));
    long[] keys = new long[ids.length];
    for (int i = 0; i < keys.length; i++) {
      long left = deadlines[i] == Long.MIN_VALUE ? 0 : deadlines[i] - anyNanos - first + 1;
      keys[i] = ((left >>> dropped) << positionBits) | i;
    }
    Arrays.sort(keys);
    long[] sorted = new long[ids.length];
    for (int i = 0; i < sorted.length; i++) {
      sorted[i] = ids[(int) (keys[i] & ((1L << positionBits) - 1))];
    }
    return sorted;
  }

  /**
   * Orders IDs by a reference list: first those in that list, then the rest.
   *
   * @param ids sorted by ID, without duplicates
   */
  public static long[] inOrderOf(long[] ids, LongStream others) {
    long[] ordered = new long[ids.length];
    BitSet taken = new BitSet(ids.length);
    int[] count = {0};
    others.forEach(
        id -> {
          int at = Arrays.binarySearch(ids, id);
          if (at >= 0 && !taken.get(at)) {
            taken.set(at);
            ordered[count[0]++] = id;
          }
        });
    for (int at = taken.nextClearBit(0); at < ids.length; at = taken.nextClearBit(at + 1)) {
      ordered[count[0]++] = ids[at];
    }
    return ordered;
  }
}

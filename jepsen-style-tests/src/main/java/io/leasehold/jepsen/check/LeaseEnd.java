package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Op;
import java.util.List;

/**
 * Records when one unrenewed lease was due to expire, how late it expired, and how much lateness
 * rule S2 allows.
 *
 * @param last the acknowledged grant or renewal with the latest deadline
 * @param dueNanos the latest possible deadline
 * @param endNanos when it was seen to have ended, or last seen alive if not observed later
 * @param lateMillis lateness minus excused time; negative if it ended earlier
 * @param allowedMillis lateness allowed under the faults that occurred
 */
public record LeaseEnd(
    long leaseId, Op last, long dueNanos, long endNanos, double lateMillis, double allowedMillis) {

  /** Returns all observed lease ends, in grant order. */
  public static List<LeaseEnd> observed(Evidence evidence, RunParameters parameters) {
    return Lateness.ends(evidence, parameters, new Findings(Property.BOUNDED_LATE));
  }
}

package io.leasehold.core.lessor;

import io.leasehold.core.lease.Lease;
import java.time.Duration;

/**
 * Says how long after its deadline a lease expires. etcd's Go client notices an expiry up to a
 * second late, so without a margin its work overlaps that of the next holder.
 *
 * @param ofEtcdLocks for a lease under which one of etcd's clients has taken a lock
 * @param ofOthers for other leases, unless they came with a lock
 */
public record ExpiryMargins(Duration ofEtcdLocks, Duration ofOthers) {
  public static final ExpiryMargins DEFAULT =
      new ExpiryMargins(Duration.ofSeconds(2), Duration.ZERO);

  /** Returns one margin for both kinds of lease. */
  public static ExpiryMargins of(Duration margin) {
    return new ExpiryMargins(margin, margin);
  }

  long nanosFor(Lease lease) {
    // Clients of our own lock service stop before the deadline.
    if (lease.holder().isForOneLock()) {
      return 0;
    }
    return (lease.hadEtcdLock() ? ofEtcdLocks : ofOthers).toNanos();
  }
}

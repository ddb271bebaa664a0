package io.leasehold.core.lessor;

import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes lease deadlines lazily after a leader change, so that the new leader can serve requests
 * without first scanning all leases.
 *
 * <p>The deadline counts from the promotion, whenever it is computed. The owner thread visits the
 * remaining leases in its first ticks. The thread that sets a deadline hands the lease to the
 * schedule, so each lease is scheduled once.
 */
final class InheritedLeases {
  /** About how many leases one tick visits: a few milliseconds. */
  static final int VISITED_PER_TICK = 16_384;

  private final LeaseTable leases;
  private final BooleanSupplier isDemoted;

  /** Leases that got their deadline on first use and are not scheduled yet; each at most once. */
  private final Queue<Lease> used = new ConcurrentLinkedQueue<>();

  /* Written at promotion, before other threads see the lessor. */
  private long originNanos;
  private long leaseTimeMillis;

  private int nextSegment;

  InheritedLeases(LeaseTable leases, BooleanSupplier isDemoted) {
    this.leases = leases;
    this.isDemoted = isDemoted;
  }

  /** Counts the remaining time of inherited leases from an instant. Apply thread. */
  void countFrom(long nanos) {
    originNanos = nanos;
    leaseTimeMillis = leases.timeMillis();
  }

  /** Looks a lease up, and sets its deadline if this is its first use in the term. Any thread. */
  @Nullable Lease find(long leaseId) {
    Lease lease = leases.get(leaseId);
    if (lease != null && setDeadline(lease)) {
      used.add(lease);
    }
    return lease;
  }

  /** Returns whether a part of the table has not been visited. Owner thread. */
  boolean hasUnvisited() {
    return nextSegment < LeaseTable.SEGMENTS;
  }

  /** Schedules the leases that were used, and those of the next part of the table. Owner thread. */
  void scheduleNext(Consumer<Lease> schedule) {
    for (Lease lease = used.poll(); lease != null; lease = used.poll()) {
      schedule.accept(lease);
    }
    long perSegment = leases.size() / LeaseTable.SEGMENTS;
    for (long visited = 0; visited < VISITED_PER_TICK && hasUnvisited(); visited += perSegment) {
      leases.forEachIn(
          nextSegment++,
          lease -> {
            if (setDeadline(lease)) {
              schedule.accept(lease);
            }
          });
    }
  }

  /** Returns whether this call has set the deadline. */
  private boolean setDeadline(Lease lease) {
    long word = lease.word();
    // Checked after the word was read: a word from after the demotion belongs to the next lessor,
    // whose deadline is later (rule S1).
    if (!Lease.isInherited(word) || isDemoted.getAsBoolean()) {
      return false;
    }
    long deadline = originNanos + lease.replicatedRemainingNanos(leaseTimeMillis);
    return lease.compareAndSetWord(word, Lease.wordOf(deadline, lease.endMillis() != 0));
  }
}

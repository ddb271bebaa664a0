package io.leasehold.core.lessor;

import io.leasehold.core.lease.Lease;
import java.util.function.LongConsumer;

/**
 * Orders leases by their next expiry or checkpoint, and runs those that are due.
 *
 * <p>A lease whose deadline has passed is marked and handed to {@link LeaseExpiry}; one that needs
 * a checkpoint is marked and handed to {@link LeaseCheckpoints}. A renewal leaves the schedule
 * alone: its lease is checked at the old time and rescheduled. A lease may be checked too early,
 * never too late.
 *
 * <p>Confined to the owner thread.
 */
final class LeaseScheduler {
  /**
   * Ended leases are removed from the heap when they are more than this and may be half of it, so
   * that long TTLs revoked early do not pile up.
   */
  private static final int REMOVE_ENDED_MIN = 4096;

  /**
   * Maximum leases checked per tick, a few milliseconds of work. When more are due, messages and
   * proposal results are handled in between.
   */
  static final int JUDGED_PER_TICK_MAX = 8_192;

  private final LessorContext context;
  private final LeaseExpiry expiry;
  private final LeaseCheckpoints checkpoints;
  private final DeadlineHeap heap = new DeadlineHeap();
  private long endedSinceRemoval;

  LeaseScheduler(LessorContext context, LeaseExpiry expiry, LeaseCheckpoints checkpoints) {
    this.context = context;
    this.expiry = expiry;
    this.checkpoints = checkpoints;
  }

  /** Returns how many leases are scheduled, ended ones that are still in the heap among them. */
  int size() {
    return heap.size();
  }

  /** Schedules a lease that is not in the heap. */
  void schedule(Lease lease, long nowNanos) {
    long word = lease.word();
    if (Lease.isScheduled(word)) {
      heap.push(judgeAt(lease, Lease.deadlineNanos(word), nowNanos), lease);
    }
  }

  /** Records that {@code count} leases have ended. They leave the heap later. */
  void ended(int count) {
    endedSinceRemoval += count;
  }

  /** Returns when the next lease is due, but not after {@code latestNanos}. */
  long nextRunAt(long nowNanos, long latestNanos) {
    long latest =
        context.leases.ageing() > 0 ? earlier(latestNanos, checkpoints.timeDueAt()) : latestNanos;
    // If no revoke can be proposed now, the result of one in flight wakes the owner thread; a rate
    // limit refills by the next tick.
    if (!heap.isEmpty() && expiry.sizeLimit(nowNanos) > 0) {
      latest = earlier(latest, heap.topKey());
    }
    return latest - nowNanos < 0 ? nowNanos : latest;
  }

  /**
   * Ends and checkpoints the leases that are due, as far as the limits allow. The rest stays due.
   *
   * @param unscheduled receives the IDs of leases that leave the schedule because they are marked
   *     as ending
   */
  void runDue(long nowNanos, LongConsumer unscheduled) {
    int sizeLimit = expiry.sizeLimit(nowNanos);
    for (int i = 0; i < JUDGED_PER_TICK_MAX && isAnyDue(nowNanos) && !context.isDemoted(); i++) {
      if (expiry.size() >= sizeLimit) {
        expiry.propose();
        sizeLimit = expiry.sizeLimit(nowNanos);
        if (sizeLimit == 0) {
          break;
        }
      }
      judgeTop(nowNanos, unscheduled);
    }
    expiry.propose();
    checkpoints.propose(nowNanos);
    checkpoints.recordTime(nowNanos);
    removeEnded();
  }

  private boolean isAnyDue(long nowNanos) {
    return !heap.isEmpty() && heap.topKey() - nowNanos <= 0;
  }

  /**
   * Checks the lease at the top of the heap, and removes it or gives it its next key. A lease that
   * is renewed this instant stays at the top: the compare-and-set fails, and it is checked again.
   */
  private void judgeTop(long nowNanos, LongConsumer unscheduled) {
    Lease lease = heap.top();
    long word = lease.word();
    if (!Lease.isScheduled(word)) {
      heap.pop();
      return;
    }
    if (Lease.isEnding(word)) {
      heap.pop();
      unscheduled.accept(lease.id());
      return;
    }
    long deadline = Lease.deadlineNanos(word);
    if (deadline - nowNanos <= 0) {
      expireTop(lease, word, nowNanos);
    } else if (checkpoints.isDue(lease, deadline, nowNanos)) {
      checkpointTop(lease, word, nowNanos);
    } else {
      long next = judgeAt(lease, deadline, nowNanos);
      heap.replaceTopKey(next - nowNanos <= 0 ? nowNanos + LeaseCheckpoints.RETRY_NANOS : next);
    }
  }

  private void expireTop(Lease lease, long word, long nowNanos) {
    long deadline = Lease.deadlineNanos(word);
    long end = deadline + context.config.margins().nanosFor(lease);
    long heldUntil =
        end - nowNanos > 0 ? end : expiry.heldUntil(deadline - lease.ttlNanos(), nowNanos);
    if (heldUntil - nowNanos > 0) {
      heap.replaceTopKey(earlier(heldUntil, judgeAtIfRenewed(lease, nowNanos)));
    } else if (lease.compareAndSetWord(word, Lease.ending(word))) {
      heap.pop();
      expiry.add(lease, end);
    }
  }

  private void checkpointTop(Lease lease, long word, long nowNanos) {
    long deadline = Lease.deadlineNanos(word);
    if (!checkpoints.hasRoom(nowNanos)) {
      long retryAt = earlier(checkpoints.nextRetryAt(nowNanos), judgeAtIfRenewed(lease, nowNanos));
      heap.replaceTopKey(earlier(retryAt, deadline));
    } else if (lease.compareAndSetWord(word, Lease.checkpointed(word))) {
      // Only now, with the mark set, is the deadline certain not to move.
      checkpoints.add(lease, deadline, nowNanos);
      heap.replaceTopKey(earlier(checkpoints.confirmAt(nowNanos), deadline));
    }
  }

  /** Returns when to check the lease next: at its deadline, or when a checkpoint is due. */
  private long judgeAt(Lease lease, long deadlineNanos, long nowNanos) {
    long at = earlier(checkpoints.dueAt(lease, deadlineNanos), deadlineNanos);
    // When its checkpoint is cleared, at whatever moment from now on, the next one is due an
    // interval later.
    return lease.endMillis() == 0
        ? at
        : earlier(at, nowNanos + context.config.checkpointIntervalNanos());
  }

  /** Returns when to check the lease next if a client renews it at once, for a checkpoint too. */
  private long judgeAtIfRenewed(Lease lease, long nowNanos) {
    return nowNanos + Math.min(lease.ttlNanos(), context.config.checkpointIntervalNanos());
  }

  private static long earlier(long aNanos, long bNanos) {
    return aNanos - bNanos < 0 ? aNanos : bNanos;
  }

  private void removeEnded() {
    if (endedSinceRemoval > REMOVE_ENDED_MIN && endedSinceRemoval > heap.size() / 2) {
      heap.dropGone();
      endedSinceRemoval = 0;
    }
  }
}

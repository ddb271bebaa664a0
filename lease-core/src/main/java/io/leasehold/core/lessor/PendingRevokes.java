package io.leasehold.core.lessor;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Proposes client-requested lease revokes, and marks each lease as being revoked until the outcome
 * of the proposal is known.
 *
 * <p>The mark is set before the revoke is proposed, so that no renewal is acknowledged after the
 * revoke was, whichever member acknowledges it (rule S3). It is removed when the log or the state
 * machine refused every revoke of the lease.
 *
 * <p>Confined to the owner thread, except {@link #isPending}.
 */
final class PendingRevokes {
  /** Tracks the revokes of one lease until all are answered and the mark is decided. */
  private static final class Revokes {
    int inFlight;

    /**
     * The lease, if expiry had marked it before the first revoke came: that mark stays. A later
     * lease of the same ID is marked because of these revokes.
     */
    final @Nullable Lease expired;

    /** Whether a revoke with an unknown outcome may still end the lease. */
    boolean mayStillApply;

    /** Whether the schedule has dropped the lease meanwhile. */
    boolean isUnscheduled;

    Revokes(@Nullable Lease expired) {
      this.expired = expired;
    }
  }

  private final LessorContext context;
  private final LeaseScheduler scheduler;
  private final LeaseExpiry expiry;
  private final Map<Long, Revokes> pending = new HashMap<>();

  /** The leases with an unanswered revoke, for the apply thread. */
  private final Set<Long> announced = ConcurrentHashMap.newKeySet();

  PendingRevokes(LessorContext context, LeaseScheduler scheduler, LeaseExpiry expiry) {
    this.context = context;
    this.scheduler = scheduler;
    this.expiry = expiry;
  }

  /**
   * Returns whether a revoke of a lease is pending. If the lease was not in the table when the
   * revoke was proposed, its grant comes before the revoke in the log and must be marked as it is
   * applied. The apply thread asks after it has put the lease in the table.
   */
  boolean isPending(long leaseId) {
    return !announced.isEmpty() && announced.contains(leaseId);
  }

  /** Returns how many leases have a pending revoke. */
  int size() {
    return pending.size();
  }

  /**
   * Marks a lease as ending and proposes its revoke.
   *
   * @param command one that ends a lease, see {@link Command#leaseEndedBy}
   */
  void propose(LoggedCommand command, CommandLog.Callback callback) {
    long leaseId = Command.leaseEndedBy(command.command());
    // Before the announcement, after which a grant may set the mark on behalf of this revoke.
    pending.computeIfAbsent(leaseId, id -> new Revokes(markedLease(id))).inFlight++;
    // Before the next look-up: if the lease is not found, its grant will see the pending revoke.
    announced.add(leaseId);
    markAndPropose(leaseId, command, callback);
  }

  private @Nullable Lease markedLease(long leaseId) {
    Lease lease = context.lease(leaseId);
    return lease != null && Lease.isEnding(lease.word()) ? lease : null;
  }

  private void markAndPropose(long leaseId, LoggedCommand command, CommandLog.Callback callback) {
    if (context.isDemoted()) {
      callback.complete(new ProposalResult.Rejected(ProposalResult.Rejection.NOT_LEADER));
      return;
    }
    Lease lease = context.lease(leaseId);
    if (lease != null) {
      if (isBeingGranted(lease.word())) {
        context.postpone(() -> markAndPropose(leaseId, command, callback));
        return;
      }
      markEnding(lease);
    }
    context.log.propose(
        command,
        context.term,
        result -> {
          context.postAnswer(() -> answered(leaseId, result));
          callback.complete(result);
        });
  }

  /** Records that the schedule has dropped a lease because it is marked as ending. */
  void unscheduled(long leaseId) {
    Revokes revokes = pending.get(leaseId);
    if (revokes != null) {
      revokes.isUnscheduled = true;
    }
  }

  /** Forgets every revoke, at demotion: the marks belong to the next lessor. */
  void clear() {
    pending.clear();
  }

  private void answered(long leaseId, ProposalResult result) {
    Revokes revokes = pending.get(leaseId);
    if (revokes == null) {
      return; // forgotten at demotion
    }
    if (result instanceof ProposalResult.Unknown) {
      revokes.mayStillApply = true;
    }
    if (--revokes.inFlight > 0) {
      return;
    }
    announced.remove(leaseId);
    decideMark(leaseId);
  }

  /** Removes or keeps the mark of a lease, once the log has answered all its revokes. */
  @SuppressWarnings("ReferenceEquality") // another lease may have the same ID
  private void decideMark(long leaseId) {
    Revokes revokes = pending.get(leaseId);
    if (revokes == null || revokes.inFlight > 0) {
      return; // a later revoke has taken the mark over
    }
    Lease lease = context.lease(leaseId);
    if (lease == null || context.isDemoted()) {
      pending.remove(leaseId);
      return;
    }
    if (isBeingGranted(lease.word())) {
      // The grant may have seen the pending revoke, and then sets the mark.
      context.postpone(() -> decideMark(leaseId));
      return;
    }
    pending.remove(leaseId);
    if (!revokes.mayStillApply) {
      if (lease != revokes.expired) {
        removeMark(lease, revokes.isUnscheduled);
      }
    } else if (Lease.isEnding(lease.word())) {
      // The lease must not be renewed again, so it ends one way or the other.
      expiry.ensureEnd(lease);
    }
  }

  private void removeMark(Lease lease, boolean isUnscheduled) {
    while (true) {
      long word = lease.word();
      if (!Lease.isScheduled(word) || !Lease.isEnding(word)) {
        return;
      }
      if (lease.compareAndSetWord(word, Lease.notEnding(word))) {
        if (isUnscheduled) {
          scheduler.schedule(lease, context.clock.nanoTime());
        }
        context.notifyWaiters(lease.id());
        return;
      }
    }
  }

  private static void markEnding(Lease lease) {
    long word = lease.word();
    while (Lease.isScheduled(word) && !lease.compareAndSetWord(word, Lease.ending(word))) {
      word = lease.word();
    }
  }

  /**
   * Returns whether the lease is in the table, but the apply thread has yet to set its deadline.
   */
  private static boolean isBeingGranted(long word) {
    return !Lease.isScheduled(word) && !Lease.isGone(word);
  }
}

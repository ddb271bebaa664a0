package io.leasehold.core.lessor;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.lease.Renewer;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.state.LeaseChangeListener;
import io.leasehold.core.time.NanoClock;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Renews and expires leases on the leader, during one leadership term.
 *
 * <p>Built from the replicated state at promotion and dropped at demotion; nothing here is
 * replicated.
 *
 * <p>Threads: the <i>apply thread</i> promotes, demotes and reports applied changes; the <i>owner
 * thread</i> alone calls {@link #tick} and owns the schedule and all proposals; <i>any thread</i>
 * renews, which is a table look-up and one compare-and-set on the lease, without a lock. Other
 * threads reach the owner thread through its inbox.
 *
 * <p>Instants are nanoseconds of the clock handed in and mean nothing outside this term.
 */
public final class Lessor implements LeaseChangeListener {
  /* Where to look
   *
   * A renewal is decided in renew; where the log has to take part, in
   * LeaseCheckpoints.renewThroughLog. LeaseScheduler.judgeTop decides that a lease has expired, and
   * LeaseExpiry.propose proposes its end. PendingRevokes.propose does so for clients.
   *
   * How a renewal, an expiry and a checkpoint exclude each other
   *
   * All three are one compare-and-set on the lease's word, which holds the deadline and the marks.
   * Expiry sets the mark ENDING on the very word whose deadline it judged: if a renewal came first,
   * the compare-and-set fails and the lease is judged again; if expiry came first, the renewal sees
   * the mark and waits for the revoke's outcome. A checkpoint sets CHECKPOINTED in the same way, on
   * the word from which it computes the remaining time: a renewal that is not in the computation
   * sees the mark and goes through the log, where the owner thread proposes the clearing after the
   * checkpoint, and the log keeps that order.
   */

  /**
   * Result of {@link #renew} and {@link #remainingMillis}: there is no such lease as far as this
   * member has applied. Final only after a read barrier.
   */
  public static final long NOT_FOUND = -1;

  /**
   * Result of {@link #renew} and {@link #remainingMillis}: the lease is being ended or has a
   * checkpoint, so the log has to answer first; or it was granted this instant; or its renewals
   * have stopped. A renewal continues with {@link #renewThroughLog}.
   */
  public static final long WAITS_FOR_LOG = -2;

  /** Result of {@link #renew} and {@link #remainingMillis}: this lessor's term is over. */
  public static final long NOT_LEADING = -3;

  /** How soon a postponed message runs again. */
  private static final long POSTPONED_NANOS = 1_000_000;

  private final LessorContext context;
  private final LeaseExpiry expiry;
  private final LeaseCheckpoints checkpoints;
  private final LeaseScheduler scheduler;
  private final PendingRevokes revokes;
  private volatile int waiting;

  /**
   * @param term the leadership term, above 0
   * @param wakeUp makes the owner thread call {@link #tick} soon; called from any thread
   */
  public Lessor(
      long term,
      LessorConfig config,
      LeaseTable leases,
      NanoClock clock,
      CommandLog log,
      LessorObserver observer,
      Runnable wakeUp) {
    this.context = new LessorContext(term, config, leases, clock, log, observer, wakeUp);
    this.expiry = new LeaseExpiry(context);
    this.checkpoints = new LeaseCheckpoints(context);
    this.scheduler = new LeaseScheduler(context, expiry, checkpoints);
    this.revokes = new PendingRevokes(context, scheduler, expiry);
  }

  /** Returns the leadership term this lessor belongs to. */
  public long term() {
    return context.term;
  }

  // ---------------------------------------------------------------- apply thread

  /**
   * Begins the term, without visiting a lease. Each live lease gets its replicated remaining time
   * plus one election timeout, since the former leader may have acknowledged renewals up to the
   * moment it fell silent. Called once, after the former lessor of the table was demoted and before
   * any other thread sees this one.
   */
  public void promote() {
    long now = context.clock.nanoTime();
    long graceEnd = now + context.config.electionTimeoutNanos();
    context.inherited.countFrom(graceEnd);
    checkpoints.promoted(graceEnd);
    expiry.tickPlanned(now + context.config.tickMaxNanos());
  }

  /** Ends this lessor and removes its deadlines. The next tick fails all pending requests. */
  public void demote() {
    context.demote();
    context.leases.forgetDeadlines();
  }

  @Override
  public void granted(Lease lease) {
    lease.scheduleNew(context.clock.nanoTime() + lease.ttlNanos(), revokes.isPending(lease.id()));
    context.postForNextTick(() -> scheduler.schedule(lease, context.clock.nanoTime()));
  }

  @Override
  public void revoked(List<Lease> ended) {
    context.postForNextTick(
        () -> {
          scheduler.ended(ended.size());
          ended.forEach(lease -> context.notifyWaiters(lease.id()));
        });
    if (waiting > 0) {
      context.wakeUp();
    }
  }

  @Override
  public void checkpointed(List<Lease> changed) {
    // The lease carries its new expiry; it is rescheduled at its next check.
  }

  // ---------------------------------------------------------------- any thread

  /**
   * Renews a lease in memory, to {@code nowNanos} plus its TTL. Takes no lock.
   *
   * <p>A positive answer may be acknowledged only once this member is known to have led {@link
   * #term()} at some moment after this method returned (rule S6). {@link #NOT_FOUND} is final only
   * after a read barrier.
   *
   * @return the TTL in milliseconds; or {@link #NOT_FOUND}, {@link #WAITS_FOR_LOG} or {@link
   *     #NOT_LEADING}, which are negative
   */
  public long renew(long leaseId, long nowNanos) {
    return renew(leaseId, nowNanos, null, 0);
  }

  /**
   * As {@link #renew(long, long)}, for a client of this member, which the lease remembers.
   *
   * @param by null for a client of another member
   * @param at see {@link Lease#renewed}
   */
  public long renew(long leaseId, long nowNanos, @Nullable Renewer by, int at) {
    if (context.isDemoted()) {
      return NOT_LEADING;
    }
    Lease lease = context.lease(leaseId);
    if (lease == null) {
      return NOT_FOUND;
    }
    while (true) {
      long word = lease.word();
      if (!Lease.isScheduled(word)) {
        return unscheduled(word);
      }
      if (Lease.isEnding(word) || Lease.isCheckpointed(word) || lease.areRenewalsStopped()) {
        return WAITS_FOR_LOG;
      }
      long renewed = Lease.extended(word, nowNanos + lease.ttlNanos());
      if (renewed == word || lease.compareAndSetWord(word, renewed)) {
        if (by != null) {
          lease.renewed(by, at);
        }
        return lease.ttlMillis();
      }
    }
  }

  /** A lease without a deadline is gone, or has been granted this instant. */
  private static long unscheduled(long word) {
    return Lease.isGone(word) ? NOT_FOUND : WAITS_FOR_LOG;
  }

  /**
   * Renews a lease for which {@link #renew} answered {@link #WAITS_FOR_LOG}: waits for the outcome
   * where it is being ended, clears its checkpoint through the log where it carries one.
   *
   * @param receivedNanos when the request was received, by the clock of this lessor
   * @param answer given the TTL in milliseconds once the renewal is committed in this term, so that
   *     it may be acknowledged as it is; {@link #NOT_FOUND}, which is final; or {@link
   *     #NOT_LEADING} when the term is over or the log refused, and the renewal may be tried again,
   *     elsewhere too. Called once, on any thread; must not block
   */
  public void renewThroughLog(long leaseId, long receivedNanos, LongConsumer answer) {
    context.post(
        () -> checkpoints.renewThroughLog(leaseId, receivedNanos, answer),
        () -> answer.accept(NOT_LEADING));
  }

  /**
   * Returns the time a lease has left, which may be sent to a client only under the same conditions
   * as for {@link #renew}.
   *
   * @return milliseconds, never negative and never above the TTL; or {@link #NOT_FOUND}, {@link
   *     #WAITS_FOR_LOG} while the lease is being ended (ask again after {@link
   *     #whenRevokeDecided}), or {@link #NOT_LEADING}
   */
  public long remainingMillis(long leaseId, long nowNanos) {
    if (context.isDemoted()) {
      return NOT_LEADING;
    }
    Lease lease = context.lease(leaseId);
    if (lease == null) {
      return NOT_FOUND;
    }
    long word = lease.word();
    if (!Lease.isScheduled(word)) {
      return unscheduled(word);
    }
    if (Lease.isEnding(word)) {
      return WAITS_FOR_LOG;
    }
    long left = Lease.deadlineNanos(word) - nowNanos;
    return Math.min(Math.max(left, 0) / 1_000_000, lease.ttlMillis());
  }

  /**
   * Calls back once, when a lease that is being ended has ended, may be renewed again, or this
   * lessor was demoted.
   */
  public void whenRevokeDecided(long leaseId, Runnable callback) {
    context.post(() -> awaitRevokeDecided(leaseId, callback), callback);
  }

  /**
   * Ends a lease on a client's request. Renewals wait from before the proposal until the log has
   * answered, so that none is acknowledged after the revoke was (rule S3), whichever member
   * acknowledges it.
   *
   * <p>The outcome is {@link Outcome.Revoked} with count 0 when there was no such lease.
   *
   * @param command one that ends a lease, see {@link Command#leaseEndedBy}
   */
  public void revoke(LoggedCommand command, CommandLog.Callback callback) {
    context.post(
        () -> revokes.propose(command, callback),
        () -> callback.complete(new ProposalResult.Rejected(ProposalResult.Rejection.NOT_LEADER)));
  }

  /**
   * Ends a lease as {@link #revoke(LoggedCommand, CommandLog.Callback)} does, without a client
   * request.
   */
  public void revoke(long leaseId, CommandLog.Callback callback) {
    Command revoke =
        new Command.Revoke(LeaseIds.of(leaseId), RevokeCause.REQUESTED, Command.NOT_FENCED);
    revoke(LoggedCommand.of(revoke), callback);
  }

  /** Returns how many renewals and revokes wait for the log, as of the last tick. */
  public int waiting() {
    return waiting;
  }

  // ---------------------------------------------------------------- owner thread

  /**
   * Runs the work that is due, and returns when to call it again at the latest. Called once more
   * after {@link #demote}, it fails all pending requests; the owner thread need not call again.
   */
  public long tick(long nowNanos) {
    long latest = nowNanos + context.config.tickMaxNanos();
    if (context.isDemoted()) {
      failWaiting();
      return latest;
    }
    expiry.tickBegan(nowNanos);
    context.runMessages();
    context.inherited.scheduleNext(lease -> scheduler.schedule(lease, nowNanos));
    checkpoints.proposeClearings();
    expiry.retryUndecided(nowNanos, revokes::isPending);
    scheduler.runDue(nowNanos, revokes::unscheduled);
    waiting = revokes.size() + context.awaitedLeases() + checkpoints.waitingRenewals();
    long next =
        context.hasMessages() || context.inherited.hasUnvisited()
            ? nowNanos
            : scheduler.nextRunAt(
                nowNanos, context.hasPostponed() ? nowNanos + POSTPONED_NANOS : latest);
    expiry.tickPlanned(next);
    return next;
  }

  /** Returns how many leases are scheduled, ended ones that are still in the heap among them. */
  int watched() {
    return scheduler.size();
  }

  private void failWaiting() {
    // Every remaining message finds the lessor demoted and fails.
    context.runMessages();
    revokes.clear();
    context.notifyAllWaiters();
    checkpoints.failRenewals();
    waiting = 0;
  }

  private void awaitRevokeDecided(long leaseId, Runnable callback) {
    Lease lease = context.lease(leaseId);
    long word = lease == null ? 0 : lease.word();
    if (context.isDemoted() || lease == null || !Lease.isScheduled(word) || !Lease.isEnding(word)) {
      callback.run();
    } else {
      context.awaitEnd(leaseId, callback);
    }
  }
}

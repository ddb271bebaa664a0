package io.leasehold.core.lessor;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.log.ProposalResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.function.LongPredicate;

/**
 * Proposes the revokes that end expired leases, within the limits of {@link LessorConfig}.
 *
 * <p>After a pause of the lessor itself, expiry is postponed for as long as the pause (rule S8):
 * renewals that waited in the sockets meanwhile are served first. A long pause, such as a suspended
 * machine, postpones it only until clients had time to reconnect. Deadlines stay as they are, so
 * that many short pauses do not add up to a late end.
 *
 * <p>Confined to the owner thread.
 */
final class LeaseExpiry {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  /**
   * Delay before retrying a revoke that the log rejected: an immediate retry would add to the
   * overload.
   */
  private static final long REPEAT_NANOS = 10_000_000;

  /** A lease that is marked as ending, and the deadline that it had. */
  private record Expired(Lease lease, long deadlineNanos) {}

  /** Postpones the expiry of leases that were last renewed before a pause was detected. */
  private record Hold(long noticedNanos, long untilNanos) {}

  private final LessorContext context;

  /** Leases for the next command. */
  private final ArrayDeque<Expired> expired = new ArrayDeque<>();

  /** Leases whose revoke was rejected or has an unknown outcome. */
  private final ArrayDeque<Expired> undecided = new ArrayDeque<>();

  private long repeatAtNanos;
  private int commandsInFlight;

  /** Leases that may end now where a rate is set: a token bucket that holds one second's worth. */
  private long tokens;

  private long tokensFilledNanos;

  /**
   * Active postponements, oldest first. A new one replaces those that end no later, so each ends
   * before its predecessor. They nest, so their number is at most the longest postponement divided
   * by the stall threshold.
   */
  private final ArrayDeque<Hold> holds = new ArrayDeque<>();

  private long tickPlannedNanos;

  LeaseExpiry(LessorContext context) {
    this.context = context;
    long now = context.clock.nanoTime();
    this.repeatAtNanos = now;
    this.tokensFilledNanos = now;
    this.tickPlannedNanos = now;
  }

  // Revokes

  /** Adds a lease to the next command. The caller has marked it as ending. */
  void add(Lease lease, long deadlineNanos) {
    expired.add(new Expired(lease, deadlineNanos));
  }

  /** Returns how many leases the next command carries so far. */
  int size() {
    return expired.size();
  }

  /** Ensures that a marked lease ends when its revoke has an unknown outcome. */
  void ensureEnd(Lease lease) {
    undecided.add(new Expired(lease, context.clock.nanoTime()));
  }

  /** Proposes the revoke of the leases that were added. */
  void propose() {
    if (!expired.isEmpty()) {
      proposeNext(expired);
    }
  }

  /**
   * Retries revokes that the log rejected or that may not have been applied.
   *
   * @param isBeingRevoked returns whether a client's revoke of a lease with this ID is pending
   */
  void retryUndecided(long nowNanos, LongPredicate isBeingRevoked) {
    if (undecided.isEmpty() || nowNanos - repeatAtNanos < 0) {
      return;
    }
    // The ID of a lease that is gone may be another lease's by now. So may that of a lease which a
    // client revokes: another member may have applied that already, and a grant follow in the log.
    List<Expired> revoked = new ArrayList<>();
    for (int i = undecided.size(); i > 0; i--) {
      Expired next = undecided.remove();
      if (isBeingRevoked.test(next.lease().id())) {
        revoked.add(next);
      } else if (!Lease.isGone(next.lease().word())) {
        undecided.add(next);
      }
    }
    while (!undecided.isEmpty() && sizeLimit(nowNanos) > 0) {
      proposeNext(undecided);
    }
    undecided.addAll(revoked);
  }

  private void proposeNext(Queue<Expired> queue) {
    int size = Math.min(queue.size(), context.config.revokeBatchMax());
    List<Expired> batch = new ArrayList<>(size);
    long[] leaseIds = new long[size];
    for (int i = 0; i < size; i++) {
      Expired next = queue.remove();
      batch.add(next);
      leaseIds[i] = next.lease().id();
    }
    commandsInFlight++;
    tokens -= size;
    context.log.propose(
        new Command.Revoke(LeaseIds.of(leaseIds), RevokeCause.EXPIRED, context.term),
        context.term,
        result -> context.postAnswer(() -> answered(batch, result)));
  }

  private void answered(List<Expired> batch, ProposalResult result) {
    commandsInFlight--;
    long now = context.clock.nanoTime();
    if (!(result instanceof ProposalResult.Applied applied)) {
      // The leases stay marked until the log has ended them. If the revoke was appended after all,
      // the log rejects the repeat (see CommandLog).
      undecided.addAll(batch);
      repeatAtNanos = now + REPEAT_NANOS;
    } else if (applied.outcome() instanceof Outcome.Fenced) {
      context.observer.fencedOff(batch.size());
    } else {
      batch.forEach(each -> context.observer.expired(now - each.deadlineNanos()));
    }
  }

  // Limits

  /** Returns how many leases the next command may carry; 0 means that none may be proposed now. */
  int sizeLimit(long nowNanos) {
    if (commandsInFlight >= context.config.revokesInFlightMax()) {
      return 0;
    }
    if (context.config.revokeRatePerSecond() == 0) {
      return context.config.revokeBatchMax();
    }
    fillTokens(nowNanos);
    return (int) Math.min(tokens, context.config.revokeBatchMax());
  }

  private void fillTokens(long nowNanos) {
    long rate = context.config.revokeRatePerSecond();
    long elapsed = Math.min(nowNanos - tokensFilledNanos, NANOS_PER_SECOND);
    long earned = (long) ((double) elapsed * rate / NANOS_PER_SECOND);
    if (earned > 0) {
      tokens = Math.min(Math.max(tokens, 0) + earned, rate);
      tokensFilledNanos = nowNanos;
    }
  }

  // Pauses

  /** Detects a pause: a tick that begins later than planned. */
  void tickBegan(long nowNanos) {
    removeHoldsUntil(nowNanos);
    long stallNanos = nowNanos - tickPlannedNanos;
    if (stallNanos > context.config.stallThresholdNanos()) {
      context.observer.stalled(stallNanos);
      long untilNanos = nowNanos + Math.min(stallNanos, context.config.stallHoldMaxNanos());
      removeHoldsUntil(untilNanos);
      holds.add(new Hold(nowNanos, untilNanos));
    }
  }

  /** Records when the next tick is due at the latest. */
  void tickPlanned(long atNanos) {
    tickPlannedNanos = atNanos;
  }

  /**
   * Returns the earliest allowed expiry of a lease last renewed at {@code renewedNanos}; {@code
   * nowNanos} when it may end at once. A lease renewed since a pause was noticed has proved that
   * its client gets through.
   */
  long heldUntil(long renewedNanos, long nowNanos) {
    for (Hold hold : holds) {
      if (renewedNanos - hold.noticedNanos < 0 && nowNanos - hold.untilNanos < 0) {
        return hold.untilNanos;
      }
    }
    return nowNanos;
  }

  private void removeHoldsUntil(long nanos) {
    Iterator<Hold> latestFirst = holds.descendingIterator();
    while (latestFirst.hasNext() && latestFirst.next().untilNanos - nanos <= 0) {
      latestFirst.remove();
    }
  }
}

package io.leasehold.client.internal.keepalive;

import io.leasehold.client.LeaseState;
import io.leasehold.client.LossReason;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state of one lease that is kept alive.
 *
 * <p>The deadline is a single word that any thread may compare with the clock. A thread that finds
 * it passed sets it to {@link #LOST} by compare-and-set, and no renewal can change it after that. A
 * lease reported as lost therefore stays lost. Everything else is confined to the owner thread.
 */
public final class KeepAliveState extends AtomicLong {
  private static final long serialVersionUID = 1;

  /** No instant: the lease is lost. */
  private static final long LOST = Long.MIN_VALUE;

  static final int NOWHERE = -1;

  final long id;

  private volatile long riskNanos;
  private volatile boolean isConfirmed;
  private volatile @Nullable LossReason reason;

  volatile long ttlNanos;
  long sentNanos;
  long nextSendNanos;

  /** When the last renewal that was answered was sent. */
  volatile long confirmedNanos;

  /** When the holder missed the deadline of a hand-over; null if it did not. Any thread sets it. */
  transient volatile @Nullable Long overdueNanos;

  /** Whether a release ends the lease. */
  transient volatile boolean isEndExpected;

  /**
   * The instant until which the lease is to last, and no longer; null for none. Any thread sets it.
   */
  transient volatile @Nullable Long endNanos;

  /** Whether the lease lasts until its end without another renewal, and so is never at risk. */
  private boolean lastsUntilEnd;

  boolean isKept;
  boolean isTtlKnown;
  boolean isInFlight;

  /** Whether the renewal in flight was sent for the lease's previous subscribers. */
  boolean isAnothersInFlight;

  boolean isQueued;

  /** Whether the client has moved to another incarnation since the last renewal. */
  boolean isOfFormerIncarnation;

  private volatile boolean isAtRisk;

  /** The lease's subscribers; copy-on-write under the lock of {@link KeptLeases}. */
  private transient volatile Subscription[] subscriptions = {};

  // The position in the timing wheel.
  transient @Nullable KeepAliveState previous;
  transient @Nullable KeepAliveState next;
  int slot = NOWHERE;

  private KeepAliveState(long id, long validUntilNanos) {
    super(instant(validUntilNanos));
    this.id = id;
  }

  /** Returns a lease that was granted or renewed by a request sent at an instant. */
  public static KeepAliveState confirmed(
      long id, long ttlNanos, long sentNanos, DeadlineRule rule) {
    KeepAliveState kept = new KeepAliveState(id, sentNanos + rule.validNanos(ttlNanos));
    kept.ttlNanos = ttlNanos;
    kept.sentNanos = sentNanos;
    kept.confirmedNanos = sentNanos;
    kept.riskNanos = sentNanos + DeadlineRule.riskNanos(ttlNanos);
    kept.isConfirmed = true;
    kept.isTtlKnown = true;
    return kept;
  }

  /** Returns an unconfirmed lease; it is lost unless it is renewed by an instant. */
  public static KeepAliveState unconfirmed(long id, long nowNanos, long untilNanos) {
    KeepAliveState kept = new KeepAliveState(id, untilNanos);
    kept.ttlNanos = untilNanos - nowNanos;
    kept.sentNanos = nowNanos;
    kept.riskNanos = nowNanos;
    kept.isAtRisk = true;
    return kept;
  }

  private static long instant(long nanos) {
    return nanos == LOST ? LOST + 1 : nanos;
  }

  public long id() {
    return id;
  }

  Subscription[] subscriptions() {
    return subscriptions;
  }

  void subscriptions(Subscription[] all) {
    subscriptions = all;
  }

  /** Returns the lease's state at an instant. Any thread. */
  public LeaseState state(long nowNanos) {
    if (isLost(nowNanos)) {
      return LeaseState.LOST;
    }
    return nowNanos - riskNanos >= 0 ? LeaseState.AT_RISK : LeaseState.ALIVE;
  }

  /** Returns whether the lease is lost, which is final. Any thread. */
  public boolean isLost(long nowNanos) {
    while (true) {
      long until = get();
      if (until == LOST) {
        return true;
      }
      if (nowNanos - until < 0) {
        return false;
      }
      if (compareAndSet(until, LOST)) {
        return true;
      }
    }
  }

  /** Returns how long the lease is still guaranteed to last. Any thread. */
  public long remainingNanos(long nowNanos) {
    long until = get();
    return until == LOST || !isConfirmed ? 0 : Math.max(0, until - nowNanos);
  }

  /** Returns the lease's local deadline, or the given instant if it is lost. */
  long untilNanos(long nowNanos) {
    long until = get();
    return until == LOST ? nowNanos : until;
  }

  /** Returns why the lease was lost, or null while it is not. Any thread. */
  public @Nullable LossReason lossReason(long nowNanos) {
    if (!isLost(nowNanos)) {
      return null;
    }
    LossReason known = reason;
    return known == null ? reasonOfSilence() : known;
  }

  /** If the lease was never seen at risk, this process must have been paused. */
  LossReason reasonOfSilence() {
    if (areRenewalsStopped()) {
      return LossReason.REVOKED;
    }
    return isAtRisk ? LossReason.UNREACHABLE : LossReason.EXPIRED;
  }

  /** A renewal that succeeds a TTL after the deadline shows that the release came just in time. */
  boolean areRenewalsStopped() {
    Long overdue = overdueNanos;
    return overdue != null && confirmedNanos - overdue < ttlNanos;
  }

  boolean isConfirmed() {
    return isConfirmed;
  }

  boolean isAtRisk() {
    return isAtRisk;
  }

  void isAtRisk(boolean is) {
    isAtRisk = is;
  }

  long riskNanos() {
    return riskNanos;
  }

  /** Handles the response to a renewal; false if the lease was lost meanwhile. */
  boolean renewed(long askedNanos, long ttl, DeadlineRule rule, long nowNanos) {
    long until = instant(askedNanos + rule.validNanos(ttl));
    if (nowNanos - until >= 0) {
      set(LOST);
      return false;
    }
    long before = get();
    // Only the owner thread sets a deadline, so the exchange fails only if the lease was lost.
    if (before == LOST || nowNanos - before >= 0 || !compareAndSet(before, until)) {
      set(LOST);
      return false;
    }
    ttlNanos = ttl;
    confirmedNanos = askedNanos;
    riskNanos = askedNanos + DeadlineRule.riskNanos(ttl);
    isConfirmed = true;
    lastsUntilEnd = false;
    return true;
  }

  /**
   * Schedules the next renewal: after an interval, or so that the lease lasts just until its end.
   */
  void planRenewal(long intervalNanos, long nowNanos) {
    Long end = endNanos;
    boolean didLast = lastsUntilEnd;
    nextSendNanos = confirmedNanos + intervalNanos;
    lastsUntilEnd = end != null && confirmedNanos - (end - ttlNanos) >= 0;
    if (lastsUntilEnd) {
      riskNanos = untilNanos(nowNanos);
    } else if (end != null && end - ttlNanos - nextSendNanos < 0) {
      nextSendNanos = end - ttlNanos;
    }
    if (didLast && !lastsUntilEnd) {
      // Its renewals have paused, so the usual instant may have passed.
      riskNanos = nowNanos + DeadlineRule.riskNanos(remainingNanos(nowNanos));
    }
  }

  /** Returns whether the lease needs another renewal. A late one carries it past its end. */
  boolean needsRenewal() {
    return !lastsUntilEnd;
  }

  void lost(LossReason why) {
    if (reason == null) {
      reason = why;
    }
    set(LOST);
  }
}

package io.leasehold.raft.leaderlease;

import io.leasehold.core.time.NanoClock;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Tracks the leader lease: the time during which this member is certainly the only leader. The
 * lease starts with heartbeats that a majority has acknowledged: the regular ones, or a round. It
 * lasts as long as those members refuse votes (see {@link LeaderStickiness}), less a margin for
 * clock drift.
 *
 * <p>The lease covers only the other members. This member may grant a vote or see a later term long
 * before its apply thread learns of the step-down. Each query therefore also checks the current
 * term.
 *
 * <p>Any thread may query; leadership events and rounds report from their own threads.
 */
public final class LeaderLease {
  /**
   * A round of heartbeats.
   *
   * @param term the term that this member led when the round began
   * @param sentNanos when it began, before anything was sent
   * @param leaseNanos length of the lease from then on, if a majority answers
   */
  public record Round(long term, long sentNanos, long leaseNanos) {}

  private static final long NONE = 0;

  private final NanoClock clock;
  private final LongSupplier currentTerm;
  private final boolean isUsed;
  private final VoteWindow window;
  private volatile long ledTerm = NONE;
  private volatile boolean held;
  private volatile long validUntilNanos;
  private long givenUpTerm = NONE;

  /** The sending of the last proof, or the start of this member's leadership. */
  private volatile long provenNanos;

  private volatile long roundBegunNanos;

  /** When the last heartbeat was sent that each follower has acknowledged in the led term. */
  private final Map<Object, Long> acknowledged = new HashMap<>();

  /**
   * Transfer messages for which the lease was released in that term, and that may still be
   * delivered.
   */
  private int successorsNotified;

  /**
   * @param currentTerm the term this member is in: advances before this member votes or follows in
   *     a later one
   * @param isUsed false where the clock may pause undetected: then the lease is never held, and
   *     each proof takes a round of heartbeats
   * @param window announced in each message to a follower
   */
  public LeaderLease(NanoClock clock, LongSupplier currentTerm, boolean isUsed, VoteWindow window) {
    this.clock = clock;
    this.currentTerm = currentTerm;
    this.isUsed = isUsed;
    this.window = window;
  }

  /** Returns the vote window that this member announces as leader. */
  public VoteWindow window() {
    return window;
  }

  /** Records that this member leads {@code term}; the lease begins with the first round. */
  public synchronized void lead(long term) {
    held = false;
    ledTerm = term;
    provenNanos = clock.nanoTime();
    roundBegunNanos = provenNanos;
    acknowledged.clear();
  }

  /** Records that this member no longer leads. */
  public synchronized void drop() {
    held = false;
    ledTerm = NONE;
  }

  /**
   * Releases the lease for the rest of the current term, before asking a successor to start an
   * election that bypasses the vote window. No timeout would be safe, since that message can be
   * delayed indefinitely; a later term invalidates it.
   *
   * @return that term, for {@link #resume}
   */
  public synchronized long giveUp() {
    long term = currentTerm.getAsLong();
    if (givenUpTerm != term) {
      givenUpTerm = term;
      successorsNotified = 0;
    }
    successorsNotified++;
    held = false;
    return term;
  }

  /**
   * Records that the transfer message for which the lease was released in {@code term} was never
   * sent. Unless another was sent, the next round restarts the lease.
   */
  public synchronized void resume(long term) {
    if (givenUpTerm == term) {
      successorsNotified--;
      if (successorsNotified == 0) {
        givenUpTerm = NONE;
      }
    }
  }

  /**
   * Begins a round of heartbeats of {@code term}. The previous round must be over: every message
   * counted in a round must announce the window that its lease relies on.
   */
  public synchronized Round begin(long term) {
    long windowNanos = window.choose();
    roundBegunNanos = clock.nanoTime();
    return new Round(term, roundBegunNanos, VoteWindow.leaseNanos(windowNanos));
  }

  /**
   * Records that a majority acknowledged a round. Every caller that shared the round may report it.
   */
  public synchronized void confirm(Round round) {
    if (mayHold(round.term())) {
      if (round.sentNanos() - provenNanos > 0) {
        window.renewedAfter(clock.nanoTime() - provenNanos);
      }
      extend(round.sentNanos(), round.leaseNanos());
    }
  }

  /**
   * Records that a follower has acknowledged a heartbeat in {@code term}. The window may change
   * while a heartbeat outside of a round is sent, so this relies on the short one.
   *
   * @param sentNanos read before the heartbeat was sent
   * @param isMajority whether the followers that it is given are a majority with this member
   * @return whether a majority has acknowledged heartbeats within the current window
   */
  public synchronized boolean acknowledged(
      Object follower, long term, long sentNanos, Predicate<Predicate<Object>> isMajority) {
    if (ledTerm != term) {
      return false;
    }
    acknowledged.merge(follower, sentNanos, (one, other) -> one - other > 0 ? one : other);
    acknowledged.values().removeIf(this::isOlderThanWindow);
    boolean isProven = false;
    for (long since : acknowledged.values()) {
      if (isMajority.test(one -> acknowledged.getOrDefault(one, since - 1) - since >= 0)) {
        isProven = true;
        if (mayHold(term)) {
          extend(since, window.shortLeaseNanos());
        }
      }
    }
    return isProven;
  }

  /** Returns whether a heartbeat was sent so long ago that its answer proves nothing. */
  public boolean isOlderThanWindow(long sentNanos) {
    return clock.nanoTime() - sentNanos > window.nanos();
  }

  /** Returns whether this member knows a later term, even if it has not synced that yet. */
  public boolean isPast(long term) {
    return term < currentTerm.getAsLong();
  }

  private boolean mayHold(long term) {
    return isUsed && ledTerm == term && givenUpTerm != term;
  }

  private void extend(long sentNanos, long leaseNanos) {
    if (sentNanos - provenNanos > 0) {
      provenNanos = sentNanos;
    }
    long until = sentNanos + leaseNanos;
    if (!held || until - validUntilNanos > 0) {
      validUntilNanos = until;
      held = true;
    }
  }

  /**
   * Returns whether a round should begin now, so that those who use the lease do not have to wait
   * for one. Only rounds make a long window short again.
   */
  public boolean isRoundDue() {
    long dueNanos = clock.nanoTime() - window.roundNanos();
    return isUsed
        && roundBegunNanos - dueNanos <= 0
        && (provenNanos - dueNanos <= 0 || window.isLong());
  }

  /**
   * Returns whether this member certainly led {@code term} at some moment within this call. The
   * clock is read first. The lease is always cleared before a successor can exist, so a lease still
   * present afterwards was valid at that reading. Likewise, a term still current afterwards was
   * current then.
   */
  public boolean isCertain(long term) {
    long now = clock.nanoTime();
    return held && now - validUntilNanos < 0 && ledTerm == term && currentTerm.getAsLong() == term;
  }
}

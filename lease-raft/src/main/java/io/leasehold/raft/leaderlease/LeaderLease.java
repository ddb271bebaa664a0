package io.leasehold.raft.leaderlease;

import io.leasehold.core.time.NanoClock;
import java.util.function.LongSupplier;

/**
 * Tracks the leader lease: the time during which this member is certainly the only leader. The
 * lease starts with a heartbeat round acknowledged by a majority. It lasts as long as those members
 * refuse votes (see {@link LeaderStickiness}), less a margin for clock drift.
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

  /** The start of the last round acknowledged by a majority, or of this member's leadership. */
  private long provenNanos;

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
    return new Round(term, clock.nanoTime(), VoteWindow.leaseNanos(windowNanos));
  }

  /**
   * Records that a majority acknowledged a round. Every caller that shared the round may report it.
   */
  public synchronized void confirm(Round round) {
    if (!isUsed || ledTerm != round.term() || givenUpTerm == round.term()) {
      return;
    }
    if (round.sentNanos() - provenNanos > 0) {
      window.renewedAfter(clock.nanoTime() - provenNanos);
      provenNanos = round.sentNanos();
    }
    long until = round.sentNanos() + round.leaseNanos();
    if (!held || until - validUntilNanos > 0) {
      validUntilNanos = until;
      held = true;
    }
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

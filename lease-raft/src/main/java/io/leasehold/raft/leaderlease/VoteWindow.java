package io.leasehold.raft.leaderlease;

/**
 * Adapts the leader stickiness window: how long voters reject other candidates after each message
 * from this leader.
 *
 * <p>The leader lease is a fraction of this window. A short window lets a successor campaign soon
 * after this member has died. The lease is then short too: when heartbeats are slow, it expires,
 * and requests wait for the next round. So the window is long while that happens often.
 *
 * <p>Every message announces the window, so it may change at any time. Only {@link LeaderLease}
 * changes it, under its lock and between two rounds; any thread reads it.
 */
public final class VoteWindow {
  /**
   * Heartbeat rounds per election timeout, at most, while the lease is used. The short lease
   * outlasts three rounds.
   */
  public static final int ROUNDS_PER_ELECTION = 20;

  /** The long window as a fraction of the election timeout. */
  private static final double LONG_SHARE = 0.8;

  private static final double SHORT_SHARE = 0.2;

  /** The lease as a fraction of the window: a voter's clock may run 25% faster. */
  private static final double LEASE_SHARE = 0.8;

  /** The penalty added when the short lease expires. Each round without an expiry subtracts 1. */
  private static final int LAPSE = 20;

  /**
   * Above this penalty the long window is used. Reaching it takes more than one expiry in 20
   * rounds.
   */
  private static final int STRAIN_ALLOWED = 2 * LAPSE;

  /** Caps the penalty, so the window is short again 20 rounds after the last expiry. */
  private static final int STRAIN_MAX = STRAIN_ALLOWED + ROUNDS_PER_ELECTION;

  private final long longNanos;
  private final long shortNanos;
  private final long roundNanos;
  private int strain;
  private volatile long nanos;

  public VoteWindow(long electionTimeoutNanos) {
    this.longNanos = longest(electionTimeoutNanos);
    this.shortNanos = (long) (electionTimeoutNanos * SHORT_SHARE);
    this.roundNanos = electionTimeoutNanos / ROUNDS_PER_ELECTION;
    this.nanos = shortNanos;
  }

  /**
   * Returns the longest window for this election timeout, which also applies to a leader that
   * announces none.
   */
  public static long longest(long electionTimeoutNanos) {
    return (long) (electionTimeoutNanos * LONG_SHARE);
  }

  /** Returns the window that messages name now. */
  public long nanos() {
    return nanos;
  }

  boolean isLong() {
    return nanos != shortNanos;
  }

  long roundNanos() {
    return roundNanos;
  }

  long shortLeaseNanos() {
    return leaseNanos(shortNanos);
  }

  /** Returns the length of the leader lease that a round with this window leads to. */
  static long leaseNanos(long windowNanos) {
    return (long) (windowNanos * LEASE_SHARE);
  }

  /** Chooses the window for the round that is about to begin. */
  long choose() {
    long chosen = strain > STRAIN_ALLOWED ? longNanos : shortNanos;
    nanos = chosen;
    return chosen;
  }

  /**
   * Records that a round renewed the lease.
   *
   * @param sinceNanos time since the previous proof was sent, which may be a regular heartbeat
   */
  void renewedAfter(long sinceNanos) {
    boolean hasLapsed = sinceNanos >= shortLeaseNanos();
    strain = hasLapsed ? Math.min(STRAIN_MAX, strain + LAPSE) : Math.max(0, strain - 1);
  }
}

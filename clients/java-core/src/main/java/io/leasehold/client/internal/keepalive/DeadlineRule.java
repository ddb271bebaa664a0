package io.leasehold.client.internal.keepalive;

import java.time.Duration;

/**
 * Computes the client's lease deadlines.
 *
 * <p>The cluster expires a lease no earlier than one TTL after a renewal was sent, by its own
 * clocks. The client's deadline is earlier by a margin, because its clock may run slower. So it
 * knows that the lease may be lost before another client can take over.
 *
 * @param driftShare the fraction by which two clock rates may differ; 0.01 far exceeds hardware
 *     drift
 */
public record DeadlineRule(double driftShare) {
  /** Covers the gap between two clock readings, and suspension time that the clock misses. */
  static final long MARGIN_MIN_NANOS = Duration.ofMillis(30).toNanos();

  /** Longer than any process runs; keeps instants comparable by subtraction. */
  static final long TTL_MAX_SECONDS = Duration.ofDays(36_500).toSeconds();

  static final long TTL_MAX_NANOS = Duration.ofSeconds(TTL_MAX_SECONDS).toNanos();

  /** A margin of half the TTL would leave no room for renewals. */
  private static final double DRIFT_SHARE_MAX = 0.2;

  public DeadlineRule {
    if (!(driftShare >= 0 && driftShare <= DRIFT_SHARE_MAX)) {
      throw new IllegalArgumentException(
          "clock drift must be between 0 and " + DRIFT_SHARE_MAX + ": " + driftShare);
    }
  }

  /** Returns a TTL of the wire in nanoseconds. */
  public static long ttlNanos(long ttlSeconds) {
    return Duration.ofSeconds(Math.min(ttlSeconds, TTL_MAX_SECONDS)).toNanos();
  }

  /** Returns a TTL of the wire in nanoseconds. */
  public static long ttlNanosOfMillis(long ttlMillis) {
    return Duration.ofMillis(Math.min(ttlMillis, TTL_MAX_SECONDS * 1000)).toNanos();
  }

  /** Returns for how long a lease counts as valid, from when its renewal was sent. */
  public long validNanos(long ttlNanos) {
    return ttlNanos - Math.max(MARGIN_MIN_NANOS, (long) (ttlNanos * driftShare));
  }

  /** Returns after how long without an answered renewal a lease is at risk. */
  static long riskNanos(long ttlNanos) {
    return ttlNanos / 3 * 2;
  }

  public static void requireTtl(Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("a TTL must be longer than nothing: " + ttl);
    }
  }
}

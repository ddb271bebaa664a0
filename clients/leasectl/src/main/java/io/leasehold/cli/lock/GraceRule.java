package io.leasehold.cli.lock;

import java.time.Duration;

/**
 * Computes when the command that leasectl lock runs receives SIGTERM and SIGKILL, so that it stops
 * before the lock's lease can expire.
 *
 * @param termAt the remaining time at which TERM is sent
 * @param killAt the remaining time at which KILL is sent
 */
record GraceRule(Duration termAt, Duration killAt) {
  /** A renewal is sent every third of the TTL, so with one third left, two have failed. */
  private static final int TERM_SHARE = 3;

  /** Time for the shell to wake up and send a signal. */
  private static final Duration KILL_LEAST = Duration.ofMillis(150);

  private static final int KILL_SHARE = 20;

  static GraceRule of(Duration ttl) {
    Duration share = ttl.dividedBy(KILL_SHARE);
    return new GraceRule(
        ttl.dividedBy(TERM_SHARE), share.compareTo(KILL_LEAST) < 0 ? KILL_LEAST : share);
  }

  /** Returns after how long TERM is due. */
  Duration untilTerm(Duration remaining) {
    return notNegative(remaining.minus(termAt));
  }

  /** Returns how long after TERM KILL is due. */
  Duration fromTermToKill(Duration remaining) {
    return notNegative(remaining.minus(untilTerm(remaining)).minus(killAt));
  }

  private static Duration notNegative(Duration duration) {
    return duration.isNegative() ? Duration.ZERO : duration;
  }
}

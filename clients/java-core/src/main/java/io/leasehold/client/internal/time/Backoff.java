package io.leasehold.client.internal.time;

import java.time.Duration;

/**
 * Computes the pause before each retry of the client. It doubles from 20 ms up to a bound, and
 * jitter takes off up to half.
 */
public enum Backoff {
  /** One stream carries all locks, so its retries are cheap. */
  LOCK_STREAM(130),
  REQUEST(320),
  STREAM(500),
  /** For tasks that repeat whole requests, possibly for hours. */
  TASK(1000);

  /** A stream that fails again sooner does not begin with the shortest pause again. */
  public static final long STEADY_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long FIRST_NANOS = Duration.ofMillis(20).toNanos();
  private static final int DOUBLINGS_MAX = 10;

  private final long mostNanos;

  Backoff(long mostMillis) {
    mostNanos = Duration.ofMillis(mostMillis).toNanos();
  }

  /** Returns the pause that follows a number of earlier pauses. */
  public long pauseNanos(int earlier, JitterSource jitter) {
    long nanos = Math.min(mostNanos, FIRST_NANOS << Math.min(earlier, DOUBLINGS_MAX));
    return (long) (nanos * (0.5 + jitter.nextShare() / 2));
  }
}

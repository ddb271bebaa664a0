package io.leasehold.client;

import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Ranks a candidate. One that has campaigned without interruption for a while asks a leader of
 * lower priority to hand over; equal ones never do. Immutable.
 */
public final class Priority {
  /** The priority of all other candidates, and the lowest. */
  public static final Priority NONE = new Priority(0, 0);

  private final int level;
  private final long afterMillis;

  private Priority(int level, long afterMillis) {
    this.level = level;
    this.afterMillis = afterMillis;
  }

  /**
   * Returns a priority that counts after twice the candidate's TTL. Higher is better.
   *
   * @throws IllegalArgumentException if it is negative
   */
  public static Priority of(int level) {
    if (level < 0) {
      throw new IllegalArgumentException("a priority must not be negative: " + level);
    }
    return new Priority(level, 0);
  }

  /**
   * Returns this priority with another time for which the candidate must have waited.
   *
   * @throws IllegalArgumentException if the time is not positive
   */
  public Priority after(Duration waited) {
    return new Priority(level, positiveMillis(waited));
  }

  static long positiveMillis(Duration time) {
    if (time.isNegative() || time.isZero()) {
      throw new IllegalArgumentException("the time must be positive: " + time);
    }
    return Math.max(1, TimeUnit.MILLISECONDS.convert(time));
  }

  /** Describes a candidate that has this priority. */
  LockSpec candidate(String election, Bytes value) {
    return new LockSpec(
        WaitQueue.of(election, WaitQueue.Mode.CANDIDATE, 1),
        0,
        value,
        level,
        level == 0 ? 0 : afterMillis);
  }
}

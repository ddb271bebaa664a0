package io.leasehold.client;

import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Ranks the candidates of an election. After a delay (see {@link #after}), a waiting candidate asks
 * a leader of lower priority to hand over. Candidates of equal priority never displace each other.
 * Immutable.
 */
public final class Priority {
  /** The default priority, which is also the lowest. */
  public static final Priority NONE = new Priority(0, 0);

  private final int level;
  private final long afterMillis;

  private Priority(int level, long afterMillis) {
    this.level = level;
    this.afterMillis = afterMillis;
  }

  /**
   * Returns a priority; the higher level wins. It takes effect once the candidate has campaigned
   * without interruption for twice its TTL.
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
   * Returns a copy that takes effect once the candidate has campaigned for the given time.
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
        level == 0 ? 0 : afterMillis,
        true);
  }
}

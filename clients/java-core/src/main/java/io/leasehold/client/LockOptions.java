package io.leasehold.client;

import io.leasehold.client.internal.keepalive.DeadlineRule;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Holds the options of {@link LeaseClient#withLock}. Immutable: each method returns a changed copy.
 */
public final class LockOptions {
  static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

  final Duration ttl;
  final @Nullable Duration maxWait;
  final @Nullable Duration maxHold;

  private LockOptions(Duration ttl, @Nullable Duration maxWait, @Nullable Duration maxHold) {
    this.ttl = ttl;
    this.maxWait = maxWait;
    this.maxHold = maxHold;
  }

  /**
   * Returns a TTL of 10 seconds, an endless wait, and no limit on the time that the lock is held.
   */
  public static LockOptions defaults() {
    return new LockOptions(DEFAULT_TTL, null, null);
  }

  /**
   * Sets how long the lock outlasts a dead process. It does not limit the work, since the client
   * renews the lock. It is rounded up to seconds, and raised to the cluster's minimum.
   */
  public LockOptions ttl(Duration time) {
    DeadlineRule.requireTtl(time);
    return new LockOptions(time, maxWait, maxHold);
  }

  /** Limits the wait for the lock. With zero, the lock is taken only if it is free now. */
  public LockOptions maxWait(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("maxWait must not be negative: " + time);
    }
    return new LockOptions(ttl, time, maxHold);
  }

  /**
   * Limits how long the work may run. It is then told to stop, and the lock is released when it has
   * ended, or one TTL later if it hangs.
   */
  public LockOptions maxHold(Duration time) {
    if (time.isNegative() || time.isZero()) {
      throw new IllegalArgumentException("maxHold must be positive: " + time);
    }
    return new LockOptions(ttl, maxWait, time);
  }
}

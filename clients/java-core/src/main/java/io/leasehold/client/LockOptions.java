package io.leasehold.client;

import io.leasehold.client.internal.cluster.ClientIdentity;
import io.leasehold.client.internal.cluster.LeaseContext;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Holds the options of {@link LeaseClient#withLock}. Immutable: each method returns a changed copy.
 */
public final class LockOptions {
  static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

  /** Null for the default. */
  final @Nullable Duration ttl;

  final @Nullable Duration maxWait;
  final @Nullable Duration maxHold;
  final boolean guardsDatabase;

  private LockOptions(
      @Nullable Duration ttl,
      @Nullable Duration maxWait,
      @Nullable Duration maxHold,
      boolean guardsDatabase) {
    this.guardsDatabase = guardsDatabase;
    this.ttl = ttl;
    this.maxWait = maxWait;
    this.maxHold = maxHold;
  }

  /** Returns the defaults: a TTL of 10 seconds, and no limit on waiting for or holding the lock. */
  public static LockOptions defaults() {
    return new LockOptions(null, null, null, true);
  }

  /**
   * Sets how long the lock outlives a process that dies; 10 seconds by default. The TTL is rounded
   * up to seconds, and raised to the cluster's minimum.
   *
   * <p>Unlike Redisson's {@code leaseTime}, the TTL does not limit how long you hold the lock,
   * because the client keeps renewing it. For such a limit, use {@link #maxHold(Duration)}.
   */
  public LockOptions ttl(Duration time) {
    DeadlineRule.requireTtl(time);
    return new LockOptions(time, maxWait, maxHold, guardsDatabase);
  }

  /**
   * Limits the wait for the lock. If the lock is still taken after this time, the call fails with
   * {@link NotAcquiredException}. With zero, the lock is acquired only if it is free now.
   *
   * <p>Until the cluster has answered a lock request of this client, any wait allows the request
   * timeout for that answer.
   */
  public LockOptions maxWait(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("maxWait must not be negative: " + time);
    }
    return new LockOptions(ttl, time, maxHold, guardsDatabase);
  }

  /**
   * Limits how long the work may run. At the limit, the hold counts as lost and blocking work is
   * interrupted. The lock is released when the work ends, or one TTL later if the work hangs.
   */
  public LockOptions maxHold(Duration time) {
    if (time.isNegative() || time.isZero()) {
      throw new IllegalArgumentException("maxHold must be positive: " + time);
    }
    return new LockOptions(ttl, maxWait, time, guardsDatabase);
  }

  /**
   * Sets whether the lock protects data that this thread's transactions write; true by default.
   * Such a lock is refused inside a transaction, which would commit after the release. Pass false
   * if the lock guards something else, such as a file. Transactions then ignore the lock.
   */
  public LockOptions guardsDatabase(boolean isGuarding) {
    return new LockOptions(ttl, maxWait, maxHold, isGuarding);
  }

  LockSpec lock(ClientIdentity identity, String name) {
    return identity.lockSpec(WaitQueue.of(name), 0).guardingDatabase(guardsDatabase);
  }

  LeaseSource ownLease(LeaseContext leasing) {
    return LeaseSource.own(leasing, ttl == null ? DEFAULT_TTL : ttl);
  }

  WaitTimeout beginWait(MonotonicClock clock) {
    return maxWait == null ? WaitTimeout.endless(clock) : WaitTimeout.of(clock, maxWait);
  }

  /** Applies the maximum hold, counted from now. */
  Hold limit(Hold hold) {
    return maxHold == null ? hold : hold.atMost(maxHold);
  }
}

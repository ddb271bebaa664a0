package io.leasehold.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries acquiring a lock through cluster outages and lease loss, until the caller's timeout
 * expires. Stateless.
 */
final class RetryingLockAcquirer {
  private static final Logger LOG = LoggerFactory.getLogger(RetryingLockAcquirer.class);

  /** How long a caller with a zero timeout waits for the session's lease. */
  private static final Duration BRIEF = Duration.ofSeconds(2);

  /** Before the cluster is asked again. */
  private static final long PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  private RetryingLockAcquirer() {}

  static boolean take(Session session, DistributedLock lock, Duration most)
      throws InterruptedException {
    if (lock.holdCount() > 0) {
      // Needs no request. A holder that has lost the lock fails at once, because a new lease would
      // not restore the lock.
      return lock.tryLock(Duration.ZERO);
    }
    boolean isToWait = !most.isZero() && !most.isNegative();
    WaitTimeout timeout = WaitTimeout.of(session.core().clock(), isToWait ? most : BRIEF);
    while (timeout.leftNanos() > 0 && session.awaitOwnLease(left(timeout))) {
      try {
        return lock.tryLock(isToWait ? left(timeout) : Duration.ZERO);
      } catch (LeaseLostException | UnavailableException | OutcomeUnknownException e) {
        LOG.debug("a lock is asked for again", e);
        awaitLoss(session, timeout);
      }
    }
    return false;
  }

  /**
   * Waits briefly for the session to notice that its lease is lost. The cluster knows first, so
   * retries would otherwise keep using the lost lease.
   */
  private static void awaitLoss(Session session, WaitTimeout timeout) throws InterruptedException {
    CompletableFuture<LossReason> lost = session.whenLost(session.lease());
    try {
      LossReason unused =
          lost.get(Math.min(timeout.leftNanos(), PAUSE_NANOS), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      LOG.trace("the lease is not known to be lost", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } finally {
      boolean unused = lost.cancel(false);
    }
  }

  private static Duration left(WaitTimeout timeout) {
    return Duration.ofNanos(timeout.leftNanos());
  }
}

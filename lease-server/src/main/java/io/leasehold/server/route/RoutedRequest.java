package io.leasehold.server.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one request to the leader, and retries until it is answered or its deadline passes.
 *
 * <p>An answer and the deadline may come at the same time on different threads: {@link
 * #tryComplete} picks one.
 */
abstract class RoutedRequest {
  private static final Logger LOG = LoggerFactory.getLogger(RequestRouter.class);

  final RequestRouter router;
  volatile long deadlineNanos;

  /* Links of the list in DeadlineList, which guards them. */
  @Nullable RoutedRequest earlier;
  @Nullable RoutedRequest later;
  boolean isListed;

  @GuardedBy("this")
  private boolean isCompleted;

  RoutedRequest(RequestRouter router, long deadlineNanos) {
    this.router = router;
    this.deadlineNanos = deadlineNanos;
  }

  /** Asks the leader of {@code term}. */
  abstract void attempt(LeaderOperations leader, long term);

  /**
   * Reports that there is no answer. Called once, after this request was claimed by {@link
   * #tryComplete}.
   */
  abstract void fail(RequestFailure failure);

  /** Returns how many waiting requests this one counts as. */
  int size() {
    return 1;
  }

  /** Returns how much of the capacity for waiting requests this one takes; most take one unit. */
  int weight() {
    return 1;
  }

  /** Returns whether the request must leave room for renewals, locks and other small requests. */
  boolean isLarge() {
    return false;
  }

  /** Returns whether a narrow link explains that the request is overdue. */
  boolean mayBeInTransit(long nowNanos) {
    return false;
  }

  /** Returns whether the client has given up, so that the request must not be tried any more. */
  boolean isGivenUp() {
    return false;
  }

  /** Schedules a retry, unless the request is completed. */
  final void park() {
    if (!isCompleted()) {
      router.park(this);
    }
  }

  /** Retries this and all other parked requests without the usual delay. */
  final void retryAllNow() {
    router.retryNow();
  }

  /** Runs a step of this request so that its failure does not affect other requests. */
  final void isolated(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      LOG.error("{} failed", getClass().getSimpleName(), e);
    }
  }

  /** Returns true to the one caller that may answer. */
  final boolean tryComplete() {
    synchronized (this) {
      if (isCompleted) {
        return false;
      }
      isCompleted = true;
    }
    router.forget(this);
    return true;
  }

  /** Fails the request, unless it was already answered. */
  final void end(RequestFailure why) {
    if (tryComplete()) {
      fail(why);
    }
  }

  final synchronized boolean isCompleted() {
    return isCompleted;
  }
}

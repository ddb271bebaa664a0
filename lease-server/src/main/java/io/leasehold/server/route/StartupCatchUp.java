package io.leasehold.server.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delays reads after a start until this member has applied all that was committed before. Its state
 * on disk may be behind by all that happened since it was last written, and what has been committed
 * since is known only once a leader says so. Until then, even clients that accept stale reads must
 * not see that state: a follower lags by moments, but this state may lag by hours. etcd opens its
 * port for clients only then.
 *
 * <p>Any thread.
 */
public final class StartupCatchUp {
  private static final long RETRY_MILLIS = 100;

  private final RequestRouter router;
  private final ScheduledExecutorService scheduler;

  /** Waiting tasks, in order; null once caught up. */
  @GuardedBy("this")
  private @Nullable List<Runnable> waiting = new ArrayList<>();

  /**
   * @param scheduler of the router
   */
  public StartupCatchUp(RequestRouter router, ScheduledExecutorService scheduler) {
    this.router = router;
    this.scheduler = scheduler;
  }

  /** Begins, when the router has been started. Call once. */
  public void start() {
    router.readBarrier(this::over, this::retry);
  }

  private void retry(RequestFailure why) {
    if (why != RequestFailure.STOPPING) {
      var unused = scheduler.schedule(this::start, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Returns whether this member has applied everything committed before its start. */
  public boolean isOver() {
    return router.hasCaughtUp();
  }

  /**
   * Runs a task once caught up: immediately, or later on a thread that it must not block. Never
   * runs it if the member stops first.
   */
  public void whenOver(Runnable action) {
    synchronized (this) {
      if (waiting != null) {
        waiting.add(action);
        return;
      }
    }
    action.run();
  }

  private void over() {
    List<Runnable> actions;
    synchronized (this) {
      actions = waiting;
      waiting = null;
    }
    if (actions != null) {
      actions.forEach(Runnable::run);
    }
  }
}

package io.leasehold.client.internal.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseNotFoundException;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.FailureLog;
import io.leasehold.client.internal.Scheduler;
import io.leasehold.client.internal.time.Backoff;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Repeats one background task after any failure, with {@link Backoff#TASK}. Any thread. */
public final class Retry {
  private final Scheduler scheduler;
  private final FailureLog log;

  @GuardedBy("this")
  private int failures;

  @GuardedBy("this")
  private boolean isClosed;

  @GuardedBy("this")
  private @Nullable Future<?> timer;

  /** {@code what} completes the words "the cluster refuses". */
  public Retry(Scheduler scheduler, String what) {
    this(scheduler, new FailureLog(what));
  }

  /** Creates one of many tasks that share a warning. */
  public Retry(Scheduler scheduler, FailureLog log) {
    this.scheduler = scheduler;
    this.log = log;
  }

  /** Logs a failure, and runs the next attempt on the owner thread, in place of a planned one. */
  public synchronized void failed(Throwable failure, Runnable attempt) {
    warn(failure);
    later(attempt);
  }

  /** Logs a failure. A lease that is gone has a warning of its own. */
  public synchronized void warn(Throwable failure) {
    Throwable cause = CallFutures.unwrapped(failure);
    boolean isLeaseGone =
        cause instanceof LeaseNotFoundException || cause instanceof LeaseLostException;
    if (!isClosed && !scheduler.isClosed().getAsBoolean() && !isLeaseGone) {
      log.failed(this, cause);
    }
  }

  /** As {@link #failed}, without a warning. */
  public synchronized void later(Runnable attempt) {
    cancel();
    if (!isClosed) {
      timer = scheduler.after(Backoff.TASK.pauseNanos(failures++, scheduler.jitter()), attempt);
    }
  }

  public synchronized void succeeded() {
    if (failures > 0) {
      failures = 0;
      log.succeeded(this);
    }
  }

  /** Cancels the next attempt, and ignores later failures. */
  public synchronized void close() {
    isClosed = true;
    cancel();
    log.forget(this);
  }

  @GuardedBy("this")
  private void cancel() {
    if (timer != null) {
      timer.cancel(false);
    }
  }
}

package io.leasehold.spring.boot;

import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LossReason;
import java.util.concurrent.Callable;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/**
 * Forbids the commits and the record of a {@code once} method that the application's shutdown has
 * interrupted. The method's thread.
 */
final class RunningJob {
  private static final ThreadLocal<@Nullable RunningJob> CURRENT = new ThreadLocal<>();

  private final Shutdown shutdown;
  private boolean wasInterrupted;

  private RunningJob(Shutdown shutdown) {
    this.shutdown = shutdown;
  }

  /** Runs a method, and throws if its run must not be recorded. */
  static void run(Shutdown shutdown, Callable<?> method) throws Exception {
    boolean isOutermost = CURRENT.get() == null;
    if (isOutermost) {
      CURRENT.set(new RunningJob(shutdown));
    }
    try {
      Object unused = method.call();
      requireNoInterrupt();
    } finally {
      if (isOutermost) {
        CURRENT.remove();
      }
    }
  }

  /**
   * Notes an interrupt that a method reports by its exception. This advice runs inside a
   * transaction's, which commits after a checked exception.
   */
  static @Nullable Object observe(MethodInvocation call) throws Throwable {
    try {
      return call.proceed();
    } catch (Exception e) {
      RunningJob job = CURRENT.get();
      if (job != null
          && job.shutdown.hasBegun()
          && NestedExceptionUtils.getMostSpecificCause(e) instanceof InterruptedException) {
        job.wasInterrupted = true;
      }
      throw e;
    }
  }

  static boolean isOnThisThread() {
    return CURRENT.get() != null;
  }

  /** Makes the test for both commit and record. Does nothing outside a job. */
  static void requireNoInterrupt() {
    RunningJob job = CURRENT.get();
    if (job == null) {
      return;
    }
    job.wasInterrupted |=
        SchedulerInterrupts.hasInterruptedThisThread()
            || (job.shutdown.hasBegun() && Thread.currentThread().isInterrupted());
    if (job.wasInterrupted) {
      throw new LeaseLostException(
          "the application's shutdown has interrupted the job", LossReason.CLOSED);
    }
  }
}

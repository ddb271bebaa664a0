package io.leasehold.raft.time;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a check periodically on an executor, one run at a time, so that a check that blocks does not
 * delay the timer. Any thread.
 */
public final class PeriodicCheck {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicCheck.class);

  private final Executor executor;
  private final BooleanSupplier isNeeded;
  private final Runnable check;
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private volatile Runnable stopping = () -> {};

  /**
   * @param isNeeded returns whether to run the check now; must not block
   */
  public PeriodicCheck(Executor executor, BooleanSupplier isNeeded, Runnable check) {
    this.executor = executor;
    this.isNeeded = isNeeded;
    this.check = check;
  }

  public void start(Pulse pulse, long periodMillis) {
    stopping = pulse.every(periodMillis, this::runSoon);
  }

  public void stop() {
    stopping.run();
  }

  /** Runs the check ahead of its schedule, unless it is running. Does not block. */
  public void runSoon() {
    if (!isNeeded.getAsBoolean() || !isRunning.compareAndSet(false, true)) {
      return;
    }
    try {
      executor.execute(
          () -> {
            try {
              check.run();
            } finally {
              isRunning.set(false);
            }
          });
    } catch (RejectedExecutionException e) {
      LOG.debug("the member is stopping", e);
    }
  }
}

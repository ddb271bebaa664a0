package io.leasehold.spring.boot;

import io.leasehold.client.Hold;
import io.leasehold.client.Holds;
import io.leasehold.client.HoldsCall;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LossReason;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Performs one run of a {@code once} method, and retries a fenced method that its lock has stopped
 * before any commit. The caller's thread.
 */
final class JobRun {
  private static final Log LOG = LogFactory.getLog(Locked.class);

  /** Ends a job that endangers its own lock each time, for example by exhausting the heap. */
  private static final int ATTEMPTS_MAX = 10;

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final LeaseLocks locks;
  private final Shutdown shutdown;
  private final LockedMethod method;
  private final List<String> lockNames;
  private final Function<TransactionOutcomes, HoldsCall<Object, Exception>> body;
  private final String name;

  JobRun(
      LeaseLocks locks,
      Shutdown shutdown,
      LockedMethod method,
      List<String> lockNames,
      Function<TransactionOutcomes, HoldsCall<Object, Exception>> body) {
    this.lockNames = lockNames;
    this.locks = locks;
    this.shutdown = shutdown;
    this.method = method;
    this.body = body;
    this.name = method.runNameAt(InstantSource.system().instant());
  }

  /** Returns false if the lock was busy. */
  boolean perform() throws Exception {
    // A lock that an outer call holds cannot be taken anew.
    boolean canRetry = method.isFenced() && lockNames.stream().noneMatch(locks::isHeldHere);
    for (int number = 1; ; number++) {
      Attempt attempt = new Attempt(number > 1);
      try {
        return attempt.run();
      } catch (Exception e) {
        if (!canRetry || number == ATTEMPTS_MAX || shutdown.hasBegun() || !attempt.isVetoed(e)) {
          throw e;
        }
        LOG.warn("run " + name + " has committed nothing, and is retried: " + e);
        // The interrupt by which the lock stopped the method may still be pending.
        Thread.interrupted();
        if (shutdown.beginsWithin(RETRY_DELAY)) {
          throw e;
        }
      }
    }
  }

  /** Takes the lock once, and notes how far the method gets. */
  private final class Attempt {
    private final TransactionOutcomes outcomes = new TransactionOutcomes();
    private final HoldsCall<Object, Exception> work = body.apply(outcomes);
    private final boolean isRetry;
    private boolean hasBegun;
    private boolean hasReturned;
    private boolean wasStopped;

    Attempt(boolean isRetry) {
      this.isRetry = isRetry;
    }

    boolean run() throws Exception {
      // A retry waits out the outage, since the other instances may have skipped the run by now.
      return locks.tryWithLocks(
          lockNames,
          isRetry ? method.optionsWithoutLimit() : method.options(),
          holds -> {
            String lock = lockNames.get(0);
            holds
                .get(lock)
                .once(name, hold -> callMethod(holds, hold))
                .ifPresent(earlier -> LOG.info(lock + " is skipped: " + earlier));
            return true;
          });
    }

    private void callMethod(Holds holds, Hold hold) throws Exception {
      if (isRetry && shutdown.hasBegun()) {
        throw new LeaseLostException("the application shuts down", LossReason.CLOSED);
      }
      hasBegun = true;
      try {
        RunningJob.run(shutdown, () -> work.call(holds));
        hasReturned = true;
      } catch (LeaseLostException e) {
        wasStopped = hold.isHandOverRequested();
        throw e;
      } finally {
        wasStopped |= wasAtRisk(holds);
      }
    }

    boolean isVetoed(Exception failure) {
      if (!hasBegun) {
        return failure instanceof LeaseLostException lost && lost.reason() != LossReason.CLOSED;
      }
      // A method that has returned without any rollback has done its work by other means.
      return wasStopped
          && !outcomes.mayHaveCommitted()
          && (!hasReturned || outcomes.hasRolledBack());
    }
  }

  /** Asks the holds, since the method's exception may be about another lock, or hide the cause. */
  private static boolean wasAtRisk(Holds holds) {
    try {
      holds.requireHeld();
      return false;
    } catch (LeaseLostException e) {
      return e.reason() != LossReason.CLOSED;
    }
  }
}

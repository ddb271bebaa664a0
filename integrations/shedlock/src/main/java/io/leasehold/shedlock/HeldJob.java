package io.leasehold.shedlock;

import io.leasehold.client.Condition;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseClock;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Txn;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the lock of one job. Ends it at {@code lockAtMostFor}, keeps it until {@code
 * lockAtLeastFor}, and interrupts the job when the lock is at risk. Any thread.
 */
final class HeldJob {
  private static final Logger LOG = LoggerFactory.getLogger(HeldJob.class);

  private static final Duration LONGEST = Duration.ofDays(36_500);

  /** How much later, at most, the client's own {@code lockAtLeastFor} deadline may be. */
  private static final long SLACK_NANOS = Duration.ofSeconds(1).toNanos();

  private final LeaseClient client;
  private final String name;
  private final Hold hold;
  private final boolean isInterruptedWhenOverdue;
  private final Consumer<HeldJob> ended;
  private final JobInterrupter interrupter = new JobInterrupter(Thread.currentThread());

  /** The instant of {@code lockAtMostFor}, by {@link LeaseClock}. */
  private volatile long atMostNanos;

  /** The instant of {@code lockAtLeastFor}; null if that is zero. */
  private volatile @Nullable Long atLeastNanos;

  /** Begins to hold a lock for a job that runs on the calling thread. */
  HeldJob(
      LeaseClient client,
      String name,
      Hold hold,
      boolean isInterruptedWhenOverdue,
      Consumer<HeldJob> ended) {
    this.client = client;
    this.name = name;
    this.hold = hold;
    this.isInterruptedWhenOverdue = isInterruptedWhenOverdue;
    this.ended = ended;
  }

  /** Sets both time limits and starts monitoring the lock; false if the lock is lost. */
  boolean begin(LockConfiguration configuration) {
    boolean isHeld = bound(configuration);
    if (isHeld) {
      var unused = hold.atRisk().thenRun(this::interrupt);
    }
    return isHeld;
  }

  /** Resets both time limits, counted from now; false if the lock is lost. */
  boolean bound(LockConfiguration configuration) {
    Duration atMost = configuration.getLockAtMostFor();
    Duration atLeast = configuration.getLockAtLeastFor();
    long nowNanos = LeaseClock.nanoTime();
    atMostNanos = nowNanos + nanos(atMost);
    atLeastNanos = atLeast.isZero() ? null : nowNanos + nanos(atLeast);
    try {
      Hold unused = hold.atMost(atMost).closeNotBefore(atLeast);
      return true;
    } catch (LeaseLostException e) {
      LOG.debug("the lock of job {} is lost", name, e);
      return false;
    }
  }

  /** Returns a duration in nanoseconds, capped so that instants remain comparable. */
  private static long nanos(Duration duration) {
    return (duration.compareTo(LONGEST) < 0 ? duration : LONGEST).toNanos();
  }

  /** Runs when the lock is at risk, lost, or released. */
  private void interrupt() {
    boolean isOverdue = LeaseClock.nanoTime() - atMostNanos >= 0;
    if ((!isOverdue || isInterruptedWhenOverdue) && interrupter.interrupt()) {
      LOG.warn("job {} is interrupted: its lock is {}", name, isOverdue ? "over" : "at risk");
    }
  }

  /** Returns the fencing token, if the lock is held and not at risk. */
  long requireHeld() {
    return hold.requireHeld();
  }

  /** Releases the lock, or keeps it until {@code lockAtLeastFor}. Never fails. */
  void end() {
    interrupter.stop();
    ended.accept(this);
    Long atLeast = atLeastNanos;
    boolean mayStay = atLeast != null && atLeast - LeaseClock.nanoTime() > -SLACK_NANOS;
    boolean wasHeld = hold.release();
    if (wasHeld && mayStay && atLeast != null) {
      // The lock's lease is no longer renewed. It outlives this process, but may expire a few
      // seconds late, so a live process releases the lock on time.
      long restNanos = Math.max(0, atLeast - LeaseClock.nanoTime());
      CompletableFuture.delayedExecutor(restNanos, TimeUnit.NANOSECONDS).execute(this::free);
    }
  }

  private void free() {
    var unused =
        client
            .keys()
            .commitAsync(
                Txn.when(Condition.createdAt(hold.key(), hold.fencingToken()))
                    .then(new Delete(KeyRange.of(hold.key())))
                    .repeatable())
            .whenComplete(
                (result, failure) -> {
                  if (failure != null) {
                    LOG.debug("the lock of job {} ends with its lease", name, failure);
                  }
                });
  }
}

package io.leasehold.shedlock;

import io.leasehold.client.Condition;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseClock;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LossReason;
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
  private final LeastTimeKey cover;

  /** Exceeds the client's margin for clock drift, which is at most a fifth of the TTL. */
  private final long earlyNanos;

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
    this.cover = new LeastTimeKey(client, hold.key());
    this.earlyNanos = nanos(hold.remaining()) / 3;
  }

  /**
   * Sets both time limits and starts monitoring the lock; false if the lock is lost.
   *
   * @param askedNanos when ShedLock asked for the lock, by {@link LeaseClock}
   */
  boolean begin(LockConfiguration configuration, long askedNanos) {
    boolean isHeld = bound(configuration, askedNanos);
    if (isHeld) {
      var unused = hold.atRisk().thenRun(this::interrupt);
    }
    return isHeld;
  }

  /** Resets both time limits, counted from now; false if the lock is lost. */
  boolean extend(LockConfiguration configuration) {
    if (!bound(configuration, LeaseClock.nanoTime())) {
      return false;
    }
    Duration atLeast = configuration.getLockAtLeastFor();
    cover.replace(atLeast.compareTo(hold.remaining()) > 0 ? atLeast : Duration.ZERO);
    return true;
  }

  private boolean bound(LockConfiguration configuration, long fromNanos) {
    Duration atLeast = configuration.getLockAtLeastFor();
    long mostNanos = fromNanos + nanos(configuration.getLockAtMostFor());
    try {
      hold.expireWithin(until(mostNanos)).closeNotBefore(until(fromNanos + nanos(atLeast)));
    } catch (LeaseLostException e) {
      LOG.debug("the lock of job {} is lost", name, e);
      return false;
    }
    atMostNanos = mostNanos;
    atLeastNanos = atLeast.isZero() ? null : fromNanos + nanos(atLeast);
    return true;
  }

  private static Duration until(long nanos) {
    return Duration.ofNanos(Math.max(0, nanos - LeaseClock.nanoTime()));
  }

  /** Returns a duration in nanoseconds, capped so that instants remain comparable. */
  private static long nanos(Duration duration) {
    return (duration.compareTo(LONGEST) < 0 ? duration : LONGEST).toNanos();
  }

  /** Runs when the lock is at risk, lost, or released. */
  private void interrupt() {
    // The client gives up a lease shortly before the cluster ends it at lockAtMostFor.
    boolean isOverdue = atMostNanos - LeaseClock.nanoTime() <= (hasExpired() ? earlyNanos : 0);
    if ((!isOverdue || isInterruptedWhenOverdue) && interrupter.interrupt()) {
      LOG.warn("job {} is interrupted: its lock is {}", name, isOverdue ? "over" : "at risk");
    }
  }

  private boolean hasExpired() {
    try {
      hold.requireHeld();
      return false;
    } catch (LeaseLostException e) {
      return e.reason() == LossReason.EXPIRED;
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
    // A hold that has just expired here still has its key, which must stay too.
    if (hold.isHeld() || !mayStay) {
      hold.release();
    }
    if (mayStay && atLeast != null) {
      // The lock's lease is no longer renewed. It outlives this process, but may expire a few
      // seconds late, so a live process releases the lock on time.
      CompletableFuture.delayedExecutor(until(atLeast).toNanos(), TimeUnit.NANOSECONDS)
          .execute(this::free);
    } else {
      cover.replace(Duration.ZERO);
    }
  }

  private void free() {
    hold.release();
    cover.replace(Duration.ZERO);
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

package io.leasehold.client.internal.lock;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.LeaseEvent;
import io.leasehold.client.LeaseListener;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LossReason;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.EnclosingTransactions;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.cluster.OpenSessions;
import io.leasehold.client.internal.protocol.LockProtocol;
import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue.Mode;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the key of a lock, permit or leader until it is released or lost.
 *
 * <p>It is lost when its lease is, by the clock of this process, or when its {@link HeldKeyMonitor}
 * finds it gone, whichever is first. Any thread; queries are lock-free.
 */
public final class HeldKey {
  private static final Logger LOG = LoggerFactory.getLogger(HeldKey.class);

  private final LockSpec lock;
  private final OwnedLease lease;
  private final long token;
  private final LockContext context;
  private final QueueEntry entry;
  private final HeldKeyMonitor monitor;
  private final long sinceNanos;
  private final LeaseListener leaseListener = this::heardOfLease;

  /** The work running under this key. The key is deleted after that work stops. */
  private final RunningWork works = new RunningWork();

  private final CompletableFuture<LossReason> ended = new CompletableFuture<>();
  private final HandOvers handOvers = new HandOvers(this);

  private final Stops stops = new Stops(this);

  /** The names of the runs in progress, the innermost last. */
  private final CopyOnWriteArrayList<String> runs = new CopyOnWriteArrayList<>();

  private final ConfirmedWrites writes = new ConfirmedWrites(this);
  private final AtomicBoolean isReleased = new AtomicBoolean();
  private final AtomicReference<@Nullable Thread> releaser = new AtomicReference<>();

  /** The instant at which the hold ends, regardless of its lease; null for none. */
  private volatile @Nullable Long limitNanos;

  /** Ends this at its limit. */
  @GuardedBy("this")
  private @Nullable Future<?> limitTimer;

  /** The deadline for guarded work to stop; null while this is held. */
  private final AtomicReference<@Nullable Long> stopByNanos = new AtomicReference<>();

  HeldKey(LockContext context, LockSpec lock, QueueEntry entry, long incarnation) {
    LockProtocol.Ticket ticket = Objects.requireNonNull(entry.ticket);
    this.context = context;
    this.lock = lock;
    this.entry = entry;
    this.lease = Objects.requireNonNull(entry.lease);
    this.token = ticket.token();
    this.sinceNanos = context.clock().nanoTime();
    this.monitor =
        new HeldKeyMonitor(
            this,
            ticket,
            new QueueReader(context.keys().forLocks(), lock.queue(), entry.key, token),
            incarnation);
  }

  /** Starts tracking; returns the listener for what the protocol reports. */
  HeldKeyMonitor track() {
    monitor.start();
    lease.addListener(leaseListener);
    lease.kept().lossReason().ifPresent(this::end);
    return monitor;
  }

  /** Runs on the owner thread, or on the thread that closes the session. */
  private void heardOfLease(LeaseEvent event) {

    if (event instanceof LeaseEvent.AtRisk) {
      stops.deliver(Stop.RISK);
    } else if (event instanceof LeaseEvent.Lost lost) {
      end(lost.reason());
    }
  }

  void end(LossReason reason) {
    // A key that was deleted protects no work any more.
    Duration toStop = reason == LossReason.REVOKED ? Duration.ZERO : lease.kept().remaining();
    stopByNanos.compareAndSet(null, context.clock().nanoTime() + WaitTimeout.nanos(toStop));
    if (!ended.complete(reason)) {
      return;
    }
    lease.removeListener(leaseListener);
    stops.deliver(Stop.ENDED);
    monitor.close();
    if (lock.queue().mode() != Mode.CANDIDATE) {
      context.lockTimes().held(context.clock().nanoTime() - sinceNanos);
    }
    if (reason == LossReason.HISTORY_CHANGED) {
      LOG.warn("{} is lost: it is not held in the cluster's new incarnation", entry.key);
    } else if (monitor.isUnreadable) {
      LOG.warn("{} is lost: the cluster refuses to follow it and to read it", entry.key);
    }
    if (mayWrite()) {
      removeAfterExtension();
    } else if (reason != LossReason.CLOSED || lease.isLost()) {
      // The holder may never release what it has lost.
      remove();
    }
    synchronized (this) {
      if (limitTimer != null) {
        limitTimer.cancel(false);
      }
    }
  }

  /**
   * Leaves the key of a closed lease to its holder's release, but no longer than its limit allows.
   */
  @SuppressWarnings("FutureReturnValueIgnored")
  private void removeAfterExtension() {
    lease.onEnd(entry.removed, entry::abandon);
    Long limit = limitNanos;
    if (limit != null) {
      context.scheduler().owner().executeAt(limit + lease.ttl().toNanos(), entry::remove);
    }
  }

  public LockContext context() {
    return context;
  }

  public OwnedLease lease() {
    return lease;
  }

  public Bytes key() {
    return entry.key;
  }

  /**
   * Returns the name of the lock, without the namespace.
   *
   * @throws IllegalArgumentException if others may hold it at the same time
   */
  public Bytes exclusiveName() {
    Mode mode = lock.queue().mode();
    if (mode == Mode.READ || mode == Mode.PERMIT) {
      throw new IllegalArgumentException(
          "this needs an exclusive lock, but other holders share " + lock.queue().name());
    }
    return lock.queue().name();
  }

  Mode mode() {
    return lock.queue().mode();
  }

  public boolean guardsDatabase() {
    return lock.guardsDatabase();
  }

  /** Lets the framework of the acquiring thread refresh what it has read before this lock. */
  public void refreshCachedData() {
    if (guardsDatabase()) {
      EnclosingTransactions.framework().lockAcquired(this::isHeld);
    }
  }

  public long fencingToken() {
    return token;
  }

  /** Returns the state of the key's lease, or lost once the key is released. */
  public LeaseState state() {
    monitor.loseIfOverdue();
    return ended.isDone() || isOverLimit() ? LeaseState.LOST : lease.kept().state();
  }

  public boolean isHeld() {
    return state() != LeaseState.LOST;
  }

  /** Returns whether this is held, or is closed but still renewed for its work. */
  public boolean mayWrite() {
    return isHeld() || (lease.isExtended() && reason() == LossReason.CLOSED && !isReleased.get());
  }

  /** Returns whether this was lost, other than by being released. */
  public boolean isLost() {
    return lease.kept().state() == LeaseState.LOST
        || isOverLimit()
        || (ended.isDone() && ended.join() != LossReason.CLOSED);
  }

  /** Returns how long this is guaranteed to be held if no renewal succeeds. */
  public Duration remaining() {
    if (ended.isDone()) {
      return Duration.ZERO;
    }
    long leftNanos = Math.min(WaitTimeout.nanos(lease.kept().remaining()), monitor.leftNanos());
    Long limit = limitNanos;
    return Duration.ofNanos(
        limit == null
            ? leftNanos
            : Math.min(leftNanos, Math.max(0, limit - context.clock().nanoTime())));
  }

  boolean isOverLimit() {
    Long limit = limitNanos;
    return limit != null && context.clock().nanoTime() - limit >= 0;
  }

  /**
   * Limits how much longer this is held. A later call replaces the one before.
   *
   * @throws LeaseLostException if this is not held any more
   */
  public synchronized void limit(Duration most) {
    if (!isHeld()) {
      throw notSafe("its time cannot be set");
    }
    if (limitTimer != null) {
      limitTimer.cancel(false);
    }
    long at = context.clock().nanoTime() + WaitTimeout.nanos(most);
    limitNanos = at;
    limitTimer = context.scheduler().owner().executeAt(at, this::endAtLimit);
  }

  /** Runs on the owner thread. */
  private void endAtLimit() {
    // The limit may just have been replaced.
    if (isOverLimit()) {
      LOG.warn("{} reached its maximum hold time and is released", entry.key);
      end(LossReason.EXPIRED);
    }
  }

  /** Asks the cluster whether this is held, unless it is known to be lost. */
  public boolean confirm() {
    return isHeld() && CallFutures.await(monitor.verify(true)).isPresent() && isHeld();
  }

  /**
   * Completes with the reason when this is lost, and with {@link LossReason#CLOSED} when it is
   * released; on a thread that must not be blocked.
   */
  public CompletableFuture<LossReason> ended() {
    return ended;
  }

  /** Returns why this is not held, or will not be for long. */
  public LossReason reason() {
    if (ended.isDone()) {
      return ended.join();
    }
    return isOverLimit()
        ? LossReason.EXPIRED
        : lease
            .kept()
            .lossReason()
            .orElse(lease.isOverdue() ? LossReason.REVOKED : LossReason.UNREACHABLE);
  }

  /** Returns what to throw when this is found lost. */
  public LeaseLostException lost() {
    LossReason reason = reason();
    if (isOverLimit()) {
      return new LeaseLostException(
          "the time is over for which the lock may be held: " + entry.key, reason);
    }
    if (reason == LossReason.HISTORY_CHANGED) {
      return new LeaseLostException(
          "the lock is not held in the cluster's new incarnation: " + entry.key, reason);
    }

    String what = monitor.isUnreadable ? "cannot be read: " : "was deleted: ";
    return lease.kept().lossReason().equals(Optional.of(reason))
        ? lease.lost(reason)
        : new LeaseLostException("the key of the lock " + what + entry.key, reason);
  }

  /** Returns what to throw when this is lost, or at risk. */
  public LeaseLostException notSafe(String consequence) {
    return stopped(Objects.requireNonNullElse(stops.requested(), Stop.RISK), consequence);
  }

  /**
   * Returns what to throw after a stop. A loss or a present risk takes precedence as the reason.
   */
  LeaseLostException stopped(Stop stop, String consequence) {
    if (isLost()) {
      return lost();
    }
    if (ended.isDone()) {
      return new LeaseLostException("the lock was released: " + consequence, reason());
    }
    if (stop != Stop.RISK && state() == LeaseState.ALIVE) {
      return new LeaseLostException(stop.text + ": " + consequence, LossReason.CLOSED);
    }
    return new LeaseLostException(Stop.RISK.text + ": " + consequence, reason());
  }

  /** Registers work, which a release or a revoke waits for, until a future completes. */
  public void addWork(CompletableFuture<Void> end, Predicate<Thread> isWorker) {
    lease.work().add(end, isWorker);
    works.add(end, isWorker);
  }

  public Stops stops() {
    return stops;
  }

  public CopyOnWriteArrayList<String> runs() {
    return runs;
  }

  public ConfirmedWrites writes() {
    return writes;
  }

  Bytes name() {
    return lock.queue().name();
  }

  public HandOvers handOvers() {
    return handOvers;
  }

  /** Returns the thread that has released this; null before the release. */
  @Nullable Thread releaser() {
    return releaser.get();
  }

  /** Counts as released from now on; deletes nothing. */
  private void giveUp() {
    releaser.compareAndSet(null, Thread.currentThread());
    end(isOverLimit() ? LossReason.EXPIRED : lease.kept().lossReason().orElse(LossReason.CLOSED));
  }

  /**
   * Deletes the key, once, and waits for the first response. Guarded work of other threads is
   * interrupted first, and has the lease's remaining time without renewals to stop. If the cluster
   * is unreachable, the deletion is retried in the background until the lease ends.
   *
   * <p>Does not wait while asynchronous work is pending, since the caller may be one of its stages.
   * The deletion still waits for that work.
   *
   * @param isToWarn whether to log an earlier loss, for a caller that ignores the result
   * @return whether this was held until now; also false if the response to the deletion was lost
   *     and the retry was inconclusive
   */
  @CanIgnoreReturnValue
  public boolean release(boolean isToWarn) {
    if (stops.hasPendingStage()) {
      boolean isHeldHere = isHeld();
      var unused = releaseAsync(isToWarn);
      return isHeldHere;
    }
    return WorkScope.shield(releaseAsync(isToWarn)::join);
  }

  /** As {@link #release}, as a direct future. */
  public CompletableFuture<Boolean> releaseAsync(boolean isToWarn) {
    boolean isHeldHere = isHeld();
    giveUp();
    if (!isReleased.compareAndSet(false, true)) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> removal = remove();
    if (!isHeldHere && lease.isExtended()) {
      removal = context.scheduler().within(OpenSessions.CLOSE_MAX.toNanos(), removal);
    }
    return removal.thenApply(
        wasThere -> {
          // A caller that closed the session before knows that it ended the lock.
          boolean isLost = isHeldHere ? !wasThere : ended.join() != LossReason.CLOSED;
          if (isToWarn && isLost) {
            warnOfLoss();
          }
          return isHeldHere && wasThere;
        });
  }

  /** As {@link #release}, without a wait. */
  public void releaseInBackground() {
    giveUp();
    remove();
  }

  /**
   * Completes with the first attempt to delete the key, or the lease's loss; false if it was gone.
   */
  @CanIgnoreReturnValue
  public CompletableFuture<Boolean> remove() {
    CompletableFuture<Boolean> wasThere = new CompletableFuture<>();
    // The cluster's lease ends a little later, which leaves the work that much time to stop.
    lease.onEnd(
        wasThere,
        () -> {
          entry.abandon();
          wasThere.complete(!entry.wasGone);
        });
    var unused =
        whenStopped()
            .thenCompose(stopped -> entry.remove())
            .whenComplete((was, failure) -> wasThere.complete(failure != null || was));
    return wasThere;
  }

  /** Returns how long guarded work of other threads may still take to stop; 0 if there is none. */
  private long leftToStopNanos() {
    Long stopBy = stopByNanos.get();
    return stopBy == null || works.isIdle() ? 0 : Math.max(0, stopBy - context.clock().nanoTime());
  }

  /** Completes when guarded work of other threads has ended, or its time to stop is over. */
  private CompletableFuture<?> whenStopped() {
    if (lease.isExtended() && reason() == LossReason.CLOSED) {
      return works.whenIdle();
    }
    long leftNanos = leftToStopNanos();
    return leftNanos == 0
        ? CompletableFuture.completedFuture(null)
        : context.scheduler().within(leftNanos, works.whenIdle());
  }

  /** Logs an earlier loss, for a caller that does not check for it. */
  private void warnOfLoss() {
    LOG.warn(
        "{} was lost before it was released: its next holder may have met what was done under it",
        entry.key);
  }

  /**
   * Ends the hold, and moves the key to a lease of its own that is not renewed. Other clients wait
   * for the key until that lease ends, even if this process is gone. The lease also covers the time
   * that guarded work of other threads has to stop.
   *
   * @return whether the key was there until now
   */
  public boolean releaseAfter(long restNanos, boolean isToWarn) {
    giveUp();
    // Most work ends at once on its interrupt, and then needs no longer lease.
    OpenSessions.await(whenStopped());
    CompletableFuture<TxnResult> moved = moveToOwnLease(restNanos);
    OpenSessions.await(moved);
    return endMove(moved, restNanos, isToWarn);
  }

  /** As {@link #releaseAfter}, as a direct future. */
  public CompletableFuture<Boolean> releaseAfterAsync(long restNanos) {
    giveUp();
    CompletableFuture<TxnResult> moved = moveToOwnLease(restNanos);
    return context
        .scheduler()
        .within(OpenSessions.CLOSE_MAX.toNanos(), moved)
        .thenApply(isInTime -> endMove(moved, restNanos, true));
  }

  private CompletableFuture<TxnResult> moveToOwnLease(long restNanos) {
    return context
        .leasing()
        .leases()
        .grantedFromReserve(Duration.ofNanos(Math.max(restNanos, leftToStopNanos())))
        .thenCompose(
            last ->
                context
                    .keys()
                    .forLocks()
                    .committed(
                        Txn.when(Condition.createdAt(entry.key, token))
                            .then(new Put(entry.key, lock.value(), last.id()))
                            .repeatable()));
  }

  private boolean endMove(CompletableFuture<TxnResult> moved, long restNanos, boolean isToWarn) {
    if (!moved.isDone() || moved.isCompletedExceptionally()) {
      // The cluster did not respond, so the key is deleted once the time has passed.
      context.scheduler().after(restNanos, this::releaseInBackground);
      return true;
    }
    entry.abandon();
    boolean wasThere = moved.join().succeeded();
    if (isToWarn && !wasThere) {
      warnOfLoss();
    }
    return wasThere;
  }

  /** Completes when the key's deletion is confirmed, or at the latest when the lease is lost. */
  public CompletableFuture<Void> released() {
    return entry.removed;
  }
}

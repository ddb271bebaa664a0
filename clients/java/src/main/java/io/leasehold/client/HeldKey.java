package io.leasehold.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.LockService.Mode;
import io.leasehold.client.internal.OpenSessions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the key of a lock, permit or leader until it is released or lost.
 *
 * <p>It is lost when its lease is, by the clock of this process, or when its {@link HeldKeyMonitor}
 * finds it gone, whichever is first. Any thread; queries are lock-free.
 */
final class HeldKey {
  private static final Logger LOG = LoggerFactory.getLogger(HeldKey.class);

  private final Session session;
  private final ClientContext core;
  private final QueueEntry entry;
  private final HeldKeyMonitor monitor;
  private final long sinceNanos;
  private final LeaseListener leaseListener = this::heardOfLease;

  /** One for each piece of work that runs under this key now. */
  private final Set<Runnable> alarms = ConcurrentHashMap.newKeySet();

  /** The work running under this key. The key is deleted after that work stops. */
  private final RunningWork works = new RunningWork();

  private final CompletableFuture<LossReason> ended = new CompletableFuture<>();
  private final CompletableFuture<HandOverRequest> handOver;

  /** Whether the holder's code has asked for requests to hand over. */
  private volatile boolean heedsHandOver;

  private final AtomicBoolean isReleased = new AtomicBoolean();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  /** The instant at which the hold ends, regardless of its lease; null for none. */
  private volatile @Nullable Long limitNanos;

  /** Ends this at its limit. */
  @GuardedBy("this")
  private @Nullable Future<?> limitTimer;

  /** The deadline for guarded work to stop; null while this is held. */
  private final AtomicReference<@Nullable Long> stopByNanos = new AtomicReference<>();

  private HeldKey(Session session, QueueEntry entry) {
    this.session = session;
    this.core = session.core();
    this.entry = entry;
    this.handOver = entry.handOver();
    this.sinceNanos = core.clock().nanoTime();
    this.monitor = new HeldKeyMonitor(core, entry, this::end);
  }

  /** Starts tracking the key of a queue entry that has been admitted. */
  static HeldKey track(Session session, QueueEntry entry) {
    HeldKey held = new HeldKey(session, entry);
    session.addDirect(held.leaseListener);
    entry.lease().lossReason().ifPresent(held::end);
    held.monitor.start();
    var unused = held.released.thenRun(() -> session.queueKeys().unclaim(entry));
    return held;
  }

  /** Runs on the owner thread, or on the thread that closes the session. */
  private void heardOfLease(LeaseEvent event) {
    if (event.leaseId() != entry.lease().id()) {
      return;
    }
    if (event instanceof LeaseEvent.AtRisk) {
      alarms.forEach(Runnable::run);
    } else if (event instanceof LeaseEvent.Lost lost) {
      end(lost.reason());
    }
  }

  private void end(LossReason reason) {
    // A key that was deleted protects no work any more.
    Duration toStop = reason == LossReason.REVOKED ? Duration.ZERO : entry.lease().remaining();
    stopByNanos.compareAndSet(null, core.clock().nanoTime() + WaitTimeout.nanos(toStop));
    if (!ended.complete(reason)) {
      return;
    }
    session.remove(leaseListener);
    alarms.forEach(Runnable::run);
    monitor.close();
    if (entry.queue().mode() != Mode.CANDIDATE) {
      core.lockTimes().held(core.clock().nanoTime() - sinceNanos);
    }
    if (reason == LossReason.HISTORY_CHANGED) {
      LOG.warn("{} is lost: it is not held in the cluster's new history", entry.key());
    }
    if (reason != LossReason.CLOSED) {
      // The holder may never release what it has lost.
      var unused = whenStopped().thenRun(() -> session.queueKeys().unclaim(entry));
    }
    synchronized (this) {
      if (limitTimer != null) {
        boolean unused = limitTimer.cancel(false);
      }
    }
  }

  ClientContext core() {
    return core;
  }

  KeptLease lease() {
    return entry.lease();
  }

  Bytes key() {
    return entry.key();
  }

  long fencingToken() {
    return entry.createRevision();
  }

  /** Returns the state of the key's lease, or lost once the key is released. */
  LeaseState state() {
    monitor.loseIfOverdue();
    return ended.isDone() || isOverLimit() ? LeaseState.LOST : entry.lease().state();
  }

  boolean isHeld() {
    return state() != LeaseState.LOST;
  }

  /** Returns whether this was lost, other than by being released. */
  boolean isLost() {
    return entry.lease().state() == LeaseState.LOST
        || isOverLimit()
        || (ended.isDone() && ended.join() != LossReason.CLOSED);
  }

  /** Returns how long this is guaranteed to be held if no renewal succeeds. */
  Duration remaining() {
    if (ended.isDone()) {
      return Duration.ZERO;
    }
    long leftNanos =
        Math.min(
            WaitTimeout.nanos(entry.lease().remaining()),
            monitor.leftNanos().orElse(Long.MAX_VALUE));
    Long limit = limitNanos;
    return Duration.ofNanos(
        limit == null
            ? leftNanos
            : Math.min(leftNanos, Math.max(0, limit - core.clock().nanoTime())));
  }

  private boolean isOverLimit() {
    Long limit = limitNanos;
    return limit != null && core.clock().nanoTime() - limit >= 0;
  }

  /**
   * Limits how much longer this is held. A later call replaces the one before.
   *
   * @param release releases the key, and may block
   * @throws LeaseLostException if this is not held any more
   */
  synchronized void limit(Duration most, Runnable release) {
    if (!isHeld()) {
      throw notSafe("its time cannot be set");
    }
    if (limitTimer != null) {
      boolean unused = limitTimer.cancel(false);
    }
    long at = core.clock().nanoTime() + WaitTimeout.nanos(most);
    limitNanos = at;
    limitTimer = core.owner().executeAt(at, () -> endAtLimit(release));
  }

  /** Runs on the owner thread. */
  private void endAtLimit(Runnable release) {
    // The limit may just have been replaced.
    if (isOverLimit()) {
      LOG.warn("{} reached its maximum hold time and is released", entry.key());
      end(LossReason.EXPIRED);
      var unused = whenStopped().thenRunAsync(release, core.waiting());
    }
  }

  /** Asks the cluster whether this is held, unless it is known to be lost. */
  boolean confirm() {
    return isHeld() && entry.confirm() && isHeld();
  }

  /**
   * Completes with the reason when this is lost, and with {@link LossReason#CLOSED} when it is
   * released; on a thread that must not be blocked.
   */
  CompletableFuture<LossReason> ended() {
    return ended;
  }

  /** Returns why this is not held, or will not be for long. */
  LossReason reason() {
    if (ended.isDone()) {
      return ended.join();
    }
    return isOverLimit()
        ? LossReason.EXPIRED
        : entry.lease().lossReason().orElse(LossReason.UNREACHABLE);
  }

  /** Returns what to throw when this is found lost. */
  LeaseLostException lost() {
    LossReason reason = reason();
    if (isOverLimit()) {
      return new LeaseLostException(
          "the time is over for which the lock may be held: " + entry.key(), reason);
    }
    if (reason == LossReason.HISTORY_CHANGED) {
      return new LeaseLostException(
          "the lock is not held in the cluster's new history: " + entry.key(), reason);
    }
    return new LeaseLostException(
        entry.lease().state() == LeaseState.LOST
            ? "the lease that holds the lock is lost: " + reason
            : "the key of the lock was deleted: " + entry.key(),
        reason);
  }

  /** Returns what to throw when this is lost, or at risk. */
  LeaseLostException notSafe(String consequence) {
    if (isLost()) {
      return lost();
    }
    if (ended.isDone()) {
      return new LeaseLostException("the lock was released: " + consequence, reason());
    }
    return new LeaseLostException("the lock is at risk: " + consequence, reason());
  }

  /**
   * Registers this thread's work, which a revoke waits for. Completing the result ends the work.
   */
  @SuppressWarnings("CollectionUndefinedEquality") // each is itself alone
  CompletableFuture<Void> beginWork() {
    Thread worker = Thread.currentThread();
    CompletableFuture<Void> work = session.work().begin(worker);
    CompletableFuture<Void> workHere = works.begin(worker);
    var unused = work.thenRun(() -> workHere.complete(null));
    return work;
  }

  /** Ends work that {@link #beginWork} has registered. */
  void endWork(CompletableFuture<Void> work) {
    if (work.complete(null)) {
      session.workEnded();
    }
  }

  /** Adds a callback that runs when this is at risk, lost or released. It must not block. */
  void addAlarm(Runnable alarm) {
    alarms.add(alarm);
  }

  void removeAlarm(Runnable alarm) {
    boolean unused = alarms.remove(alarm);
  }

  /** Completes when this is at risk, lost or released; on a thread that must not be blocked. */
  CompletableFuture<Void> atRisk() {
    CompletableFuture<Void> risk = new CompletableFuture<>();
    Runnable alarm = () -> risk.complete(null);
    var unused = risk.thenRun(() -> removeAlarm(alarm));
    addAlarm(alarm);
    if (state() != LeaseState.ALIVE) {
      alarm.run();
    }
    return risk;
  }

  /** Completes when the holder is asked to hand over; on a thread that must not be blocked. */
  CompletableFuture<HandOverRequest> handOver() {
    return handOver;
  }

  /** As {@link #handOver}, for the holder's code, which from now on decides when to release. */
  CompletableFuture<HandOverRequest> heedHandOver() {
    heedsHandOver = true;
    return handOver;
  }

  boolean heedsHandOver() {
    return heedsHandOver;
  }

  /** Counts as released from now on; deletes nothing. */
  void giveUp() {
    end(isOverLimit() ? LossReason.EXPIRED : entry.lease().lossReason().orElse(LossReason.CLOSED));
  }

  /**
   * Deletes the key, once, and waits for the first response. Guarded work of other threads is
   * interrupted first, and has the lease's remaining time without renewals to stop. If the cluster
   * is unreachable, the deletion is retried in the background until the lease ends.
   *
   * @param isToWarn whether to log an earlier loss, for a caller that ignores the result
   * @return whether this was held until now; also false if the response to the deletion was lost
   *     and the retry was inconclusive
   */
  boolean release(boolean isToWarn) {
    boolean isHeldHere = isHeld();
    giveUp();
    if (!isReleased.compareAndSet(false, true)) {
      return false;
    }
    CompletableFuture<?> stopped = whenStopped();
    QueueEntryCleanup cleanup =
        QueueEntryCleanup.start(
            session, entry.lease(), () -> stopped.thenCompose(workEnd -> entry.leave()));
    var unused = cleanup.done().thenAccept(released::complete);
    boolean isGoneThere = cleanup.awaitFirst().hasFoundNothing();
    // A caller that closed the session before knows that it ended the lock.
    boolean isLost = isHeldHere ? isGoneThere : ended.join() != LossReason.CLOSED;
    if (isToWarn && isLost) {
      warnOfLoss();
    }
    return isHeldHere && !isGoneThere;
  }

  /** Returns how long guarded work of other threads may still take to stop; 0 if there is none. */
  private long leftToStopNanos() {
    Long stopBy = stopByNanos.get();
    return stopBy == null || works.whenIdle().isDone()
        ? 0
        : Math.max(0, stopBy - core.clock().nanoTime());
  }

  /** Completes when guarded work of other threads has ended, or its time to stop is over. */
  private CompletableFuture<?> whenStopped() {
    long leftNanos = leftToStopNanos();
    if (leftNanos == 0) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> idle = works.whenIdle();
    CompletableFuture<Void> late = new CompletableFuture<>();
    Future<?> timer =
        core.owner().executeAt(core.clock().nanoTime() + leftNanos, () -> late.complete(null));
    var unused = idle.thenRun(() -> timer.cancel(false));
    return CompletableFuture.anyOf(idle, late);
  }

  /** Logs an earlier loss, for a caller that does not check for it. */
  void warnOfLoss() {
    LOG.warn(
        "{} was lost before it was released: its next holder may have met what was done under it",
        entry.key());
  }

  /**
   * Moves the key to a lease of its own that is not renewed. Other clients wait for the key until
   * that lease ends, even if this process is gone. The lease also covers the time that guarded work
   * of other threads has to stop.
   *
   * @return whether the key was there until now
   */
  CompletableFuture<Boolean> stay(Duration rest) {
    // Most work ends at once on its interrupt, and then needs no longer lease.
    boolean unusedStop = OpenSessions.await(whenStopped());
    Bytes value = LockHolder.value(core.name(), core.wallClock().now());
    return core.leases()
        .granted(Duration.ofNanos(Math.max(rest.toNanos(), leftToStopNanos())))
        .thenCompose(
            lease ->
                core.keys()
                    .committed(
                        Txn.when(Condition.createdAt(entry.key(), entry.createRevision()))
                            .then(new Put(entry.key(), value, lease.id()))
                            .repeatable()))
        .thenApply(
            result -> {
              if (isReleased.compareAndSet(false, true)) {
                boolean unused = released.complete(null);
              }
              return result.succeeded();
            });
  }

  /** Completes when the key's deletion is confirmed, or at the latest when the lease is lost. */
  CompletableFuture<Void> released() {
    return released;
  }
}

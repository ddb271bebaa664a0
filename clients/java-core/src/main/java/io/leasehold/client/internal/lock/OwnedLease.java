package io.leasehold.client.internal.lock;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.GrantedLease;
import io.leasehold.client.KeptLease;
import io.leasehold.client.LeaseEvent;
import io.leasehold.client.LeaseListener;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseNotFoundException;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LossReason;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.cluster.LeaseContext;
import io.leasehold.client.internal.cluster.OpenSessions;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a lease alive for the locks under it, and revokes it once their work has stopped. Any
 * thread.
 */
public final class OwnedLease implements OpenSessions.Open {
  /** Users know the lease by its session, and configure that logger. */
  private static final Logger LOG = LoggerFactory.getLogger("io.leasehold.client.Session");

  /** How long a closed lease is still renewed for work that has not ended. */
  private static final Duration EXTENSION_MAX = Duration.ofSeconds(60);

  private final LeaseContext leasing;
  private final KeptLease kept;
  private final RunningWork work = new RunningWork();

  /** Null for the lease of one lock, whose key is never used again. */
  private final @Nullable QueueKeys keys;

  /** Each hold and waiter adds one, so a change must not copy them. Iterate over a copy. */
  private final Set<LeaseListener> listeners = Collections.synchronizedSet(new LinkedHashSet<>());

  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** Completes when this is closed and the lease is revoked, or cannot be. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Incomplete only while this is closed, but still renewed for its work. */
  private volatile CompletableFuture<Void> extension = CompletableFuture.completedFuture(null);

  /** Names the hand-over whose deadline was missed last. */
  private volatile String missedHandOver = "";

  private OwnedLease(LeaseContext leasing, GrantedLease granted, @Nullable LeaseListener session) {
    this.leasing = leasing;
    this.keys = session == null ? null : new QueueKeys(leasing, this);
    this.kept = leasing.kept().keep(granted, event -> heard(event, session), Runnable::run);
  }

  /** Keeps the lease of a session, whose listener must not block. */
  public static OwnedLease ofSession(
      LeaseContext leasing, GrantedLease granted, LeaseListener listener) {
    OwnedLease lease = new OwnedLease(leasing, granted, listener);
    Runnable scan = lease.keys()::scan;
    leasing.incarnations().addListener(scan);
    var unused = lease.whenLost().thenRun(() -> leasing.incarnations().removeListener(scan));
    return lease;
  }

  /** Keeps a lease that ends with its lock, or with the client. */
  static OwnedLease ofOneLock(LeaseContext leasing, GrantedLease granted) {
    OwnedLease lease = new OwnedLease(leasing, granted, null);
    leasing.sessions().add(lease);
    var unused = lease.ended.thenRun(() -> leasing.sessions().remove(lease));
    return lease;
  }

  /** Runs on the owner thread, or on the thread that closes this. */
  private void heard(LeaseEvent event, @Nullable LeaseListener session) {
    if (event instanceof LeaseEvent.Lost lost
        && lost.reason() != LossReason.CLOSED
        && !leasing.kept().isEndExpected(kept)) {
      LOG.warn(
          "lease {} of a session was lost: {}. Its locks and keys are free for others",
          Long.toHexString(lost.leaseId()),
          explain(lost.reason()));
    }
    if (!(event instanceof LeaseEvent.Renewed)) {
      List.copyOf(listeners).forEach(listener -> listener.on(event));
    }
    if (session != null) {
      session.on(event);
    }
  }

  /** Returns the cause of a loss, for messages. */
  public String explain(LossReason reason) {
    boolean hasMissed = reason == LossReason.REVOKED && !missedHandOver.isEmpty() && isOverdue();
    return reason + (hasMissed ? ", because it missed the deadline of " + missedHandOver : "");
  }

  void markOverdue(String handOver) {
    missedHandOver = handOver;
    leasing.kept().markOverdue(kept);
  }

  public KeptLease kept() {
    return kept;
  }

  public Duration ttl() {
    return leasing.kept().ttl(kept);
  }

  /**
   * Returns whether the cluster renews this no more, since it has missed a hand-over's deadline.
   */
  boolean isOverdue() {
    return leasing.kept().isOverdue(kept);
  }

  /** Times the renewals so that the lease ends at an instant, which a later call may move. */
  public void endAt(long endNanos) {
    leasing.kept().endAt(kept, endNanos);
  }

  public long id() {
    return kept.id();
  }

  public boolean isLost() {
    return kept.state() == LeaseState.LOST;
  }

  /** Returns what to throw when the lease is lost; the cluster may know that before this client. */
  LeaseLostException lost(LossReason likely) {
    LossReason reason = kept.lossReason().orElse(likely);
    return new LeaseLostException(
        "the lease that holds the lock is lost: " + explain(reason), reason);
  }

  public RunningWork work() {
    return work;
  }

  QueueKeys keys() {
    return Objects.requireNonNull(keys, "the lease serves one lock");
  }

  /** Adds a listener for changes of state. It must not block. */
  public void addListener(LeaseListener listener) {
    listeners.add(listener);
  }

  public void removeListener(LeaseListener listener) {
    listeners.remove(listener);
  }

  /** Returns a direct future of the loss. */
  public CompletableFuture<LossReason> whenLost() {
    CompletableFuture<LossReason> lost = new CompletableFuture<>();
    onLoss(lost, lost::complete);
    return lost;
  }

  /** Reports the loss, possibly twice, unless a future has completed before. */
  public void onLoss(CompletableFuture<?> until, Consumer<LossReason> action) {
    LeaseListener listener =
        event -> {
          if (event instanceof LeaseEvent.Lost lost) {
            action.accept(lost.reason());
          }
        };
    addListener(listener);
    var unused = until.whenComplete((result, failure) -> removeListener(listener));
    kept.lossReason().ifPresent(action);
  }

  /** As {@link #onLoss}, but a closed lease counts only once its renewals have stopped. */
  @SuppressWarnings("FutureReturnValueIgnored")
  void onEnd(CompletableFuture<?> until, Runnable action) {
    onLoss(
        until,
        reason ->
            extension.thenRun(
                () -> {
                  if (!until.isDone()) {
                    action.run();
                  }
                }));
  }

  boolean isClosed() {
    return isClosed.get();
  }

  /** Returns whether this is closed, but still renewed for its work. */
  public boolean isExtended() {
    return !extension.isDone();
  }

  void expectEnd() {
    leasing.kept().expectEnd(kept);
  }

  @Override
  public boolean isWorking() {
    return !work.isEmpty();
  }

  /**
   * Reports the lease as closed, which stops its work. The renewals go on until that work has
   * ended.
   */
  @Override
  @CanIgnoreReturnValue
  public CompletableFuture<Void> end() {
    if (isClosed.getAndSet(true)) {
      return ended;
    }
    CompletableFuture<Void> over = new CompletableFuture<>();
    Optional<KeptLease> renewals =
        isWorking() ? leasing.kept().extend(kept, () -> over.complete(null)) : Optional.empty();
    if (renewals.isEmpty()) {
      revokeAfter(kept, work.whenEnded());
      return ended;
    }
    extension = over;
    kept.close();
    var unused =
        leasing
            .scheduler()
            .within(EXTENSION_MAX.toNanos(), CompletableFuture.anyOf(work.whenEnded(), over))
            .thenAccept(
                isInTime -> {
                  if (!isInTime) {
                    LOG.warn(
                        "work still runs {} s after its client or session was closed; lease {} is no longer renewed",
                        EXTENSION_MAX.toSeconds(),
                        Long.toHexString(id()));
                  }
                  revokeAfter(renewals.get(), work.whenEnded());
                });
    return ended;
  }

  /**
   * Stops the renewals after the removal of its one lock, and revokes the lease unless that has
   * ended it.
   */
  CompletableFuture<Void> endAfterRemoval(boolean hasEnded) {
    if (isClosed.getAndSet(true)) {
      return ended;
    }
    if (hasEnded) {
      kept.close();
      leasing.revokedLeases().remember(id());
      ended.complete(null);
    } else {
      revokeAfter(kept, work.whenIdle());
    }
    return ended;
  }

  /** Stops the renewals, and revokes the lease if its work ends before it expires. */
  private void revokeAfter(KeptLease renewals, CompletableFuture<Void> workEnded) {
    // A client that is closing renews no new lease, but still revokes it.
    boolean needsRevoke = renewals.lossReason().orElse(LossReason.CLOSED) == LossReason.CLOSED;
    long leftNanos = WaitTimeout.nanos(renewals.remaining());
    renewals.close();
    var unused =
        leasing
            .scheduler()
            .within(leftNanos, workEnded)
            .thenCompose(
                isIdle ->
                    isIdle && needsRevoke
                        ? leasing.revokedLeases().revoke(id())
                        : CompletableFuture.completedFuture(null))
            .whenComplete((done, failure) -> revoked(failure));
  }

  private void revoked(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : CallFutures.unwrapped(failure);
    if (cause != null && !(cause instanceof LeaseNotFoundException)) {
      LOG.warn(
          "the lease of a session could not be revoked, and ends by itself: {}", cause.toString());
    }
    ended.complete(null);
  }

  /**
   * Lets the last work wait for the revoke, since the process may exit as soon as that work
   * returns.
   */
  public void awaitRevoke() {
    if (isRevoking()) {
      WorkScope.shield(() -> OpenSessions.await(ended));
    }
  }

  /** As {@link #awaitRevoke}, as a direct future. */
  public CompletableFuture<Boolean> whenRevoked() {
    return leasing.scheduler().within(isRevoking() ? OpenSessions.CLOSE_MAX.toNanos() : 0, ended);
  }

  private boolean isRevoking() {
    return isClosed() && !isWorking();
  }
}

package io.leasehold.client.internal.lock;

import io.leasehold.client.GrantedLease;
import io.leasehold.client.KeptLease;
import io.leasehold.client.LeaseEvent;
import io.leasehold.client.LeaseListener;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseNotFoundException;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LossReason;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.cluster.OpenSessions;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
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

  private final ClientContext core;
  private final KeptLease kept;
  private final RunningWork work = new RunningWork();

  /** Null for the lease of one lock, whose key is never used again. */
  private final @Nullable QueueKeys keys;

  /** Each hold and waiter adds one, so a change must not copy them. Iterate over a copy. */
  private final Set<LeaseListener> listeners = Collections.synchronizedSet(new LinkedHashSet<>());

  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** Completes when this is closed and the lease is revoked, or cannot be. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Whether a release ends the lease, which a renewal may notice first. */
  private volatile boolean isEndExpected;

  /** Names the hand-over whose deadline was missed last. */
  private volatile String missedHandOver = "";

  private OwnedLease(ClientContext core, GrantedLease granted, @Nullable LeaseListener session) {
    this.core = core;
    this.keys = session == null ? null : new QueueKeys(core, this);
    this.kept = core.kept().keep(granted, event -> heard(event, session), Runnable::run);
  }

  /** Keeps the lease of a session, whose listener must not block. */
  public static OwnedLease ofSession(
      ClientContext core, GrantedLease granted, LeaseListener listener) {
    OwnedLease lease = new OwnedLease(core, granted, listener);
    Runnable scan = lease.keys()::scan;
    core.incarnations().addListener(scan);
    var unused = lease.whenLost().thenRun(() -> core.incarnations().removeListener(scan));
    return lease;
  }

  /** Keeps a lease that ends with its lock, or with the client. */
  static OwnedLease ofOneLock(ClientContext core, GrantedLease granted) {
    OwnedLease lease = new OwnedLease(core, granted, null);
    core.sessions().add(lease);
    var unused = lease.ended.thenRun(() -> core.sessions().remove(lease));
    return lease;
  }

  /** Runs on the owner thread, or on the thread that closes this. */
  private void heard(LeaseEvent event, @Nullable LeaseListener session) {
    if (event instanceof LeaseEvent.Lost lost
        && lost.reason() != LossReason.CLOSED
        && !isEndExpected) {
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
    boolean isOverdue =
        reason == LossReason.REVOKED && !missedHandOver.isEmpty() && core.kept().isOverdue(kept);
    return reason + (isOverdue ? ", because it missed the deadline of " + missedHandOver : "");
  }

  void markOverdue(String handOver) {
    missedHandOver = handOver;
    core.kept().markOverdue(kept);
  }

  public KeptLease kept() {
    return kept;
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

  void expectEnd() {
    isEndExpected = true;
  }

  @Override
  public boolean isWorking() {
    return !work.isIdle();
  }

  @Override
  public CompletableFuture<Void> end() {
    return end(false);
  }

  /** Stops the renewals, and revokes the lease unless the release of its lock has ended it. */
  CompletableFuture<Void> end(boolean hasEnded) {
    if (isClosed.getAndSet(true)) {
      return ended;
    }
    // A client that is closing renews no new lease, but still revokes it.
    boolean needsRevoke =
        !hasEnded && kept.lossReason().orElse(LossReason.CLOSED) == LossReason.CLOSED;
    long leftNanos = WaitTimeout.nanos(kept.remaining());
    kept.close();
    if (hasEnded) {
      core.revokedLeases().remember(id());
    }
    if (needsRevoke) {
      var unused =
          core.within(leftNanos, work.whenIdle())
              .thenCompose(
                  isIdle ->
                      isIdle
                          ? core.revokedLeases().revoke(id())
                          : CompletableFuture.completedFuture(null))
              .whenComplete((done, failure) -> revoked(failure));
    } else {
      ended.complete(null);
    }
    return ended;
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
  void workEnded() {
    if (isClosed.get() && !isWorking()) {
      boolean unused = OpenSessions.await(ended);
    }
  }
}

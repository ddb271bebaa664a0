package io.leasehold.client.internal.lock;

import io.leasehold.client.HandOverRequest;
import io.leasehold.client.LossReason;
import io.leasehold.client.RefusedException;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.Scheduler;
import io.leasehold.client.internal.cluster.HoldChecker;
import io.leasehold.client.internal.grpc.IncarnationTracker;
import io.leasehold.client.internal.protocol.LockProtocol;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the key of a holder was deleted, or is not first in an incarnation to which the
 * client has moved. Any thread.
 */
final class HeldKeyMonitor implements LockProtocol.HoldListener, HoldChecker.Polled {
  private final Scheduler scheduler;
  private final IncarnationTracker incarnations;
  private final HoldChecker holdChecker;
  private final HeldKey held;
  private final LockProtocol.Ticket ticket;
  private final QueueReader reader;

  private final Runnable incarnationListener = this::incarnationChanged;

  /** The incarnation in which the key was created or last verified. */
  private volatile long incarnation;

  /** When the key is lost unless it is verified; null while renewals vouch for it. */
  private volatile @Nullable Long verifyByNanos;

  private volatile boolean isFollowed = true;
  private volatile boolean mayHaveMissed;
  private volatile boolean isClosed;

  /** Whether the key was lost because it could not be read in time. */
  volatile boolean isUnreadable;

  HeldKeyMonitor(HeldKey held, LockProtocol.Ticket ticket, QueueReader reader, long incarnation) {
    this.scheduler = held.context().scheduler();
    this.incarnations = held.context().leasing().incarnations();
    this.holdChecker = held.context().holdChecker();
    this.held = held;
    this.ticket = ticket;
    this.reader = reader;
    this.incarnation = incarnation;
  }

  void start() {
    incarnations.addListener(incarnationListener);
    if (incarnation != incarnations.moves()) {
      incarnationChanged();
    }
  }

  private void incarnationChanged() {
    distrust();
    missed();
  }

  @Override
  public void gone() {
    LossReason reason =
        incarnation == incarnations.moves() ? LossReason.REVOKED : LossReason.HISTORY_CHANGED;
    held.end(held.lease().kept().lossReason().orElse(reason));
  }

  @Override
  public void asked(HandOverRequest request) {
    held.handOvers().asked(request);
  }

  @Override
  public void unfollowed(Throwable why) {
    isFollowed = false;
    holdChecker.add(this, why);
  }

  @Override
  public void followed() {
    isFollowed = true;
    holdChecker.followed(this);
  }

  @Override
  public void missed() {
    mayHaveMissed = true;
    var unused =
        check()
            .whenComplete(
                (revision, failure) -> {
                  if (failure != null) {
                    holdChecker.add(this, failure);
                  }
                });
  }

  @Override
  public boolean needsCheck() {
    return !isClosed && (!isFollowed || mayHaveMissed);
  }

  @Override
  public CompletableFuture<OptionalLong> check() {
    return verify(false)
        .whenComplete(
            (revision, failure) -> {
              if (failure == null && revision.isEmpty()) {
                gone();
              } else if (failure != null && isRefusedRead(failure)) {
                distrust();
              }
            });
  }

  /** A new password ends no hold, and an outage ends the renewals too. */
  private static boolean isRefusedRead(Throwable failure) {
    return CallFutures.unwrapped(failure) instanceof RefusedException refusal
        && !refusal.code().equals("UNAUTHENTICATED");
  }

  @Override
  public void followAgain(long revision) {
    if (!isFollowed) {
      ticket.followAgain(revision);
    }
  }

  /**
   * Returns the revision at which the key is held in the current incarnation; empty if it is not.
   *
   * @param readsQueue whether to look for older keys even if the incarnation seems to be the same
   */
  CompletableFuture<OptionalLong> verify(boolean readsQueue) {
    long asked = incarnations.moves();
    return (readsQueue || asked != incarnation ? reader.heldAt() : reader.existsAt())
        .thenCompose(
            revision ->
                accept(asked, revision)
                    ? CompletableFuture.completedFuture(revision)
                    : verify(true));
  }

  private synchronized boolean accept(long asked, OptionalLong revision) {
    boolean isCurrent = asked == incarnations.moves();
    if (isCurrent && revision.isPresent()) {
      incarnation = asked;
      verifyByNanos = null;
      mayHaveMissed = false;
    }
    return isCurrent;
  }

  /**
   * Counts no further renewal until the key is verified, since a renewal proves nothing about it.
   */
  private synchronized void distrust() {
    if (verifyByNanos == null) {
      long leftNanos = WaitTimeout.nanos(held.lease().kept().remaining());
      verifyByNanos = scheduler.clock().nanoTime() + leftNanos;
      scheduler.after(leftNanos, this::loseIfOverdue);
    }
  }

  /** Returns how long the key may be trusted without a verification. */
  long leftNanos() {
    Long by = verifyByNanos;
    return by == null ? Long.MAX_VALUE : Math.max(0, by - scheduler.clock().nanoTime());
  }

  /** Reports the loss if the key was not verified in time, so that it stays lost. */
  void loseIfOverdue() {
    if (!isClosed && leftNanos() == 0) {
      isUnreadable = true;
      gone();
    }
  }

  void close() {
    isClosed = true;
    ticket.forget();
    incarnations.removeListener(incarnationListener);
  }
}

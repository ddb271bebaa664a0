package io.leasehold.client;

import io.leasehold.client.internal.ClientContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Joins a wait queue under a session's lease and waits for its turn. Removes the entry if the wait
 * fails.
 *
 * <p>When the client moves to another history, the waiter joins the queue again, so that its
 * fencing token exceeds all tokens of the former history.
 */
final class QueueWaiter {
  private final Session session;
  private final ClientContext core;
  private final KeptLease lease;
  private final WaitQueue queue;
  private final Bytes key;
  private final Consumer<QueueEntryCleanup> withdrawn;
  private final Bytes value;

  /** Whether an entry of a former history was given up. */
  private boolean isRejoining;

  /**
   * Prepares to join the queue.
   *
   * @param key the entry's key
   * @param withdrawn receives the cleanup of the entry, if one is withdrawn
   */
  QueueWaiter(
      Session session,
      KeptLease lease,
      WaitQueue queue,
      Bytes key,
      Consumer<QueueEntryCleanup> withdrawn) {
    this.session = session;
    this.core = session.core();
    this.lease = lease;
    this.queue = queue;
    this.key = key;
    this.withdrawn = withdrawn;
    this.value = LockHolder.value(core.name(), core.wallClock().now());
  }

  /**
   * Joins the queue and waits for its turn without a timeout.
   *
   * @throws LeaseLostException if the lease is lost
   * @throws LeaseholdException if the cluster does not respond to the request to join
   */
  QueueEntry await() throws InterruptedException {
    QueueEntry entry = seek(WaitTimeout.endless(core.clock()), true);
    if (entry == null) {
      throw new IllegalStateException("waited without end, and yet it ended");
    }
    return entry;
  }

  /**
   * Joins the queue and waits for its turn; null on timeout, including when the cluster does not
   * respond.
   *
   * @throws LeaseLostException if the lease is lost
   */
  @Nullable QueueEntry within(WaitTimeout timeout) throws InterruptedException {
    return seek(timeout, true);
  }

  /**
   * Joins the queue only if no wait is needed. Returns null otherwise, or if the cluster does not
   * respond within the request timeout.
   *
   * @throws LeaseLostException if the lease is lost
   */
  @Nullable QueueEntry now() throws InterruptedException {
    return now(WaitTimeout.endless(core.clock()));
  }

  /**
   * As {@link #now()}, with an infinite timeout that determines whether an interrupt ends the wait.
   */
  @Nullable QueueEntry now(WaitTimeout endless) throws InterruptedException {
    try {
      return seek(endless, false);
    } catch (UnavailableException | OutcomeUnknownException e) {
      return null;
    }
  }

  private @Nullable QueueEntry seek(WaitTimeout timeout, boolean isToWait)
      throws InterruptedException {
    boolean isAdmitted = false;
    session.queueKeys().claim(queue, key);
    try {
      QueueEntry entry = awaitAdmission(timeout, isToWait);
      if (entry != null && lease.state() == LeaseState.LOST) {
        throw entry.lost();
      }
      isAdmitted = entry != null;
      return entry;
    } finally {
      if (!isAdmitted) {
        session.queueKeys().unclaim(key);
      }
    }
  }

  private @Nullable QueueEntry awaitAdmission(WaitTimeout timeout, boolean isToWait)
      throws InterruptedException {
    for (QueueEntry entry = take(timeout); entry != null; entry = take(timeout)) {
      session.queueKeys().claim(entry);
      boolean isMine = false;
      CompletableFuture<Void> left = CompletableFuture.completedFuture(null);
      CompletableFuture<LossReason> lost = session.whenLost(lease);
      try {
        isMine =
            entry.isFirst()
                || (isToWait ? entry.awaitTurn(lost, timeout) : entry.isFirstAfterAll(timeout));
      } finally {
        boolean unused = lost.cancel(false);
        if (!isMine) {
          QueueEntryCleanup leaving = QueueEntryCleanup.start(session, lease, entry::leave);
          withdrawn.accept(isToWait ? leaving.awaitBriefly() : leaving.awaitFirst());
          left = leaving.done();
        }
      }
      if (isMine) {
        return entry;
      }
      isRejoining = entry.isOfFormerHistory() && (isToWait ? timeout.isMetBy(left) : left.isDone());
      if (!isRejoining) {
        return null;
      }
      if (lease.state() == LeaseState.LOST) {
        throw entry.lost();
      }
    }
    return null;
  }

  /** Creates the entry; null if the outcome is still unknown at the timeout. */
  private @Nullable QueueEntry take(WaitTimeout timeout) throws InterruptedException {
    long history = core.histories().moves();
    CompletableFuture<TxnResult> taking = ask();
    boolean isDecided = false;
    boolean mayBeTaken = false;
    try {
      while (true) {
        try {
          TxnResult result = timeout.await(taking);
          isDecided = true;
          return QueueEntry.of(core, queue, key, lease, history, result);
        } catch (LeaseNotFoundException e) {
          isDecided = true;
          boolean hasMoved = isRejoining || history != core.histories().moves();
          throw QueueEntry.noLease(
              lease, hasMoved ? LossReason.HISTORY_CHANGED : LossReason.REVOKED);
        } catch (RefusedException e) {
          // An earlier attempt may still have taken effect.
          isDecided = !mayBeTaken;
          throw e;
        } catch (UnavailableException | OutcomeUnknownException e) {
          mayBeTaken |= e instanceof OutcomeUnknownException;
          if (timeout.isEndless()) {
            throw e;
          }
          if (lease.state() == LeaseState.LOST) {
            throw QueueEntry.noLease(lease, LossReason.REVOKED);
          }
          // A retry is safe: the same key means the same entry.
          taking = ask();
        }
      }
    } catch (TimeoutException e) {
      return null;
    } finally {
      if (!isDecided) {
        giveUpAfter(taking);
      }
    }
  }

  private CompletableFuture<TxnResult> ask() {
    return core.keys().committed(QueueEntry.taking(queue, key, lease, value));
  }

  /**
   * Removes the entry only after its create request has completed, which could otherwise arrive
   * later.
   */
  private void giveUpAfter(CompletableFuture<TxnResult> taking) {
    CompletableFuture<Boolean> ended = taking.handle((result, failure) -> true);
    QueueEntryCleanup leaving =
        QueueEntryCleanup.start(
            session, lease, () -> ended.thenCompose(isEnded -> QueueEntry.abandon(core, key)));
    withdrawn.accept(leaving.awaitBriefly());
  }
}

package io.leasehold.client;

import io.leasehold.client.internal.Foundation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Joins a wait queue under a session's lease and waits for its turn. Removes the entry if the wait
 * fails.
 */
final class QueueWaiter {
  private final Session session;
  private final Foundation core;
  private final KeptLease lease;
  private final WaitQueue line;
  private final Bytes key;
  private final Consumer<QueueEntryCleanup> withdrawn;
  private final Bytes value;

  /**
   * Prepares to join the queue.
   *
   * @param key the entry's key
   * @param withdrawn receives the cleanup of the entry, if one is withdrawn
   */
  QueueWaiter(
      Session session,
      KeptLease lease,
      WaitQueue line,
      Bytes key,
      Consumer<QueueEntryCleanup> withdrawn) {
    this.session = session;
    this.core = session.core();
    this.lease = lease;
    this.line = line;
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
    QueueEntry place = seek(WaitTimeout.endless(core.clock()), true);
    if (place == null) {
      throw new IllegalStateException("waited without end, and yet it ended");
    }
    return place;
  }

  /**
   * Joins the queue and waits for its turn; null on timeout, including when the cluster does not
   * respond.
   *
   * @throws LeaseLostException if the lease is lost
   */
  @Nullable QueueEntry within(WaitTimeout patience) throws InterruptedException {
    return seek(patience, true);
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

  private @Nullable QueueEntry seek(WaitTimeout patience, boolean isToWait)
      throws InterruptedException {
    QueueEntry place = take(patience);
    if (place == null) {
      return null;
    }
    boolean isMine = false;
    CompletableFuture<LossReason> lost = session.whenLost(lease);
    try {
      isMine =
          place.isFirst()
              || (isToWait ? place.awaitTurn(lost, patience) : place.isFirstAfterAll(patience));
    } finally {
      boolean unused = lost.cancel(false);
      if (!isMine) {
        QueueEntryCleanup leaving = QueueEntryCleanup.start(session, lease, place::leave);
        withdrawn.accept(isToWait ? leaving.awaitBriefly() : leaving.awaitFirst());
      }
    }
    if (!isMine) {
      return null;
    }
    if (lease.state() == LeaseState.LOST) {
      throw place.lost();
    }
    return place;
  }

  /** Creates the entry; null if the outcome is still unknown at the timeout. */
  private @Nullable QueueEntry take(WaitTimeout patience) throws InterruptedException {
    CompletableFuture<TxnResult> taking = ask();
    boolean isDecided = false;
    boolean mayBeTaken = false;
    try {
      while (true) {
        try {
          TxnResult result = patience.await(taking);
          isDecided = true;
          return QueueEntry.of(core, line, key, lease, result);
        } catch (LeaseNotFoundException e) {
          isDecided = true;
          throw QueueEntry.noLease(lease);
        } catch (RefusedException e) {
          // An earlier attempt may still have taken effect.
          isDecided = !mayBeTaken;
          throw e;
        } catch (UnavailableException | OutcomeUnknownException e) {
          mayBeTaken |= e instanceof OutcomeUnknownException;
          if (patience.isEndless()) {
            throw e;
          }
          if (lease.state() == LeaseState.LOST) {
            throw QueueEntry.noLease(lease);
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
    return core.keys().committed(QueueEntry.taking(line, key, lease, value));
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

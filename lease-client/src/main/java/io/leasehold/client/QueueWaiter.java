package io.leasehold.client;

import io.leasehold.client.internal.Foundation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** How a session's lease comes to have its turn in a line, and leaves no place behind if not. */
final class QueueWaiter {
  private final Session session;
  private final Foundation core;
  private final KeptLease lease;
  private final WaitQueue line;
  private final Bytes key;
  private final Consumer<QueueEntryCleanup> withdrawn;
  private final Bytes value;

  /**
   * Prepares to take a place.
   *
   * @param key the place's key in the line
   * @param withdrawn is handed the place that was given up again, if there was one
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
   * Takes the place and waits for its turn, however long that takes.
   *
   * @throws LeaseLostException if the lease is lost
   * @throws LeaseholdException if the cluster does not answer when it is asked for the place
   */
  QueueEntry await() throws InterruptedException {
    QueueEntry place = seek(WaitTimeout.endless(core.clock()), true);
    if (place == null) {
      throw new IllegalStateException("waited without end, and yet it ended");
    }
    return place;
  }

  /**
   * Takes the place and waits for its turn; null if that has not come in time, also because the
   * cluster did not answer.
   *
   * @throws LeaseLostException if the lease is lost
   */
  @Nullable QueueEntry within(WaitTimeout patience) throws InterruptedException {
    return seek(patience, true);
  }

  /**
   * Takes the place if its turn has come at once; else null, also if the cluster has not answered
   * for as long as a request may take.
   *
   * @throws LeaseLostException if the lease is lost
   */
  @Nullable QueueEntry now() throws InterruptedException {
    return now(WaitTimeout.endless(core.clock()));
  }

  /** As {@link #now()}, with an endless timeout that says whether an interrupt ends the wait. */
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

  /** Takes the place; null if the cluster has not said in time whether it is taken. */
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
          // It says nothing of the requests before this one.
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
          // Whether or not it was taken before, under the same key it is the same place.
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

  /** Gives the place up once the request for it has ended, or the request might come later. */
  private void giveUpAfter(CompletableFuture<TxnResult> taking) {
    CompletableFuture<Boolean> ended = taking.handle((result, failure) -> true);
    QueueEntryCleanup leaving =
        QueueEntryCleanup.start(
            session, lease, () -> ended.thenCompose(isEnded -> QueueEntry.abandon(core, key)));
    withdrawn.accept(leaving.awaitBriefly());
  }
}

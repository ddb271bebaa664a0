package io.leasehold.client;

import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.LockService;
import io.leasehold.client.internal.LockService.Outcome;
import io.leasehold.client.internal.LockService.Wait;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins a wait queue under a session's lease and waits for its turn. Removes the entry if the wait
 * fails. Asks the lock service first, and continues with etcd's recipe if that cannot decide.
 *
 * <p>When the client moves to another history, the waiter joins the queue again, so that its
 * fencing token exceeds all tokens of the former history.
 */
final class QueueWaiter {
  private static final Logger LOG = LoggerFactory.getLogger(QueueWaiter.class);

  private final Session session;
  private final ClientContext core;
  private final KeptLease lease;
  private final WaitQueue queue;
  private final LockService.Key lockKey;
  private final Bytes key;
  private final Consumer<QueueEntryCleanup> withdrawn;
  private final Bytes value;

  private Priority priority = Priority.NONE;

  /** Whether an entry of a former history was given up. */
  private boolean isRejoining;

  /**
   * Prepares to join the queue.
   *
   * @param number tells the entries of one lease apart; 0 where it has only one
   * @param withdrawn receives the cleanup of the entry, if one is withdrawn
   */
  QueueWaiter(
      Session session,
      KeptLease lease,
      WaitQueue queue,
      long number,
      Consumer<QueueEntryCleanup> withdrawn) {
    this(
        session,
        lease,
        queue,
        number,
        withdrawn,
        LockHolder.value(session.core().name(), session.core().wallClock().now()));
  }

  QueueWaiter(
      Session session,
      KeptLease lease,
      WaitQueue queue,
      long number,
      Consumer<QueueEntryCleanup> withdrawn,
      Bytes value) {
    this.session = session;
    this.core = session.core();
    this.lease = lease;
    this.queue = queue;
    this.lockKey = queue.key(lease.id(), number);
    this.key = lockKey.bytes();
    this.withdrawn = withdrawn;
    this.value = value;
  }

  QueueWaiter withPriority(Priority newPriority) {
    priority = newPriority;
    return this;
  }

  /** As {@link #await}, and records the wait in the client's metrics. */
  @Nullable QueueEntry measured(WaitTimeout timeout, boolean isToWait) throws InterruptedException {
    QueueEntry entry = null;
    try {
      entry = await(timeout, isToWait);
      return entry;
    } finally {
      core.lockTimes().waited(timeout.elapsedNanos(), entry != null);
    }
  }

  /**
   * Joins the queue and waits for its turn; null on timeout, including when the cluster does not
   * respond.
   *
   * @param isToWait false: returns null unless the turn comes at once. The timeout is endless then,
   *     and determines only whether an interrupt ends the wait for the response
   * @throws LeaseLostException if the lease is lost
   * @throws LeaseholdException if the wait is endless and the request to join has no response
   */
  @Nullable QueueEntry await(WaitTimeout timeout, boolean isToWait) throws InterruptedException {
    try {
      return seek(timeout, isToWait);
    } catch (UnavailableException | OutcomeUnknownException e) {
      if (isToWait) {
        throw e;
      }
      return null;
    }
  }

  private @Nullable QueueEntry seek(WaitTimeout timeout, boolean isToWait)
      throws InterruptedException {
    boolean isAdmitted = false;
    session.queueKeys().claim(queue, key);
    try {
      long history = core.histories().moves();
      // Only the recipe tells a key that it has created from one that a restore has brought back.
      boolean isByService = core.locks().isAvailable() && session.queueKeys().isCleanIn(history);
      QueueEntry entry =
          isByService ? awaitService(history, timeout, isToWait) : awaitRecipe(timeout, isToWait);
      // A client that closes may end the holder's session before this one.
      if (entry != null && (lease.state() == LeaseState.LOST || core.isClosed())) {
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

  private @Nullable QueueEntry awaitService(long history, WaitTimeout timeout, boolean isToWait)
      throws InterruptedException {
    Wait wait = !isToWait ? Wait.NONE : timeout.isEndless() ? Wait.IN_QUEUE : Wait.THROUGH_OUTAGES;
    LockService.Request request =
        new LockService.Request(
            lockKey, value, null, wait, history, priority.level(), priority.afterMillis());
    LockService.Ticket ticket = core.locks().acquire(request);
    boolean isMine = false;
    Outcome outcome;
    QueueEntryCleanup leaving = null;
    try {
      outcome = decision(ticket, history, timeout);
      isRejoining = history != core.histories().moves();
      if (!isRejoining && (outcome == Outcome.HELD || outcome == Outcome.LOST)) {
        if (!ticket.joined().isDone()) {
          throw QueueEntry.noLease(lease, LossReason.REVOKED);
        }
        QueueEntry entry = QueueEntry.of(core, queue, request, lease, ticket);
        if (outcome == Outcome.LOST) {
          throw entry.gone();
        }
        session.queueKeys().claim(entry);
        isMine = true;
        return entry;
      }
    } catch (TimeoutException e) {
      return null;
    } finally {
      if (!isMine) {
        ticket.forget();
        leaving = QueueEntryCleanup.start(session, lease, () -> withdraw(ticket));
        withdrawn.accept(leaving.awaitBriefly());
      }
    }
    if (leaving == null || (!isRejoining && outcome != Outcome.UNSUPPORTED)) {
      return null;
    }
    // The recipe uses the same key, which the withdrawal must not delete later.
    if (!(isToWait ? leaving : leaving.awaitFirst()).isDoneWithin(timeout, isToWait)) {
      return null;
    }
    if (lease.state() == LeaseState.LOST) {
      throw QueueEntry.noLease(lease, LossReason.CLOSED);
    }
    return awaitRecipe(timeout, isToWait);
  }

  private Outcome decision(LockService.Ticket ticket, long history, WaitTimeout timeout)
      throws InterruptedException, TimeoutException {
    CompletableFuture<LossReason> lost = session.whenLost(lease);
    try {
      Object first = timeout.await(CompletableFuture.anyOf(lost, ticket.decided()));
      if (first instanceof Outcome outcome) {
        return outcome;
      }
      throw new LeaseLostException("the lease was lost while waiting in the queue", lost.join());
    } catch (LeaseNotFoundException e) {
      throw noLease(history);
    } finally {
      boolean unused = lost.cancel(false);
    }
  }

  private CompletableFuture<Boolean> withdraw(LockService.Ticket ticket) {
    return ticket
        .release()
        .thenCompose(
            outcome ->
                outcome == Outcome.UNSUPPORTED
                    ? QueueEntry.abandon(core, key)
                    : CompletableFuture.completedFuture(outcome == Outcome.RELEASED));
  }

  private LeaseLostException noLease(long history) {
    boolean hasMoved = isRejoining || history != core.histories().moves();
    return QueueEntry.noLease(lease, hasMoved ? LossReason.HISTORY_CHANGED : LossReason.REVOKED);
  }

  private @Nullable QueueEntry awaitRecipe(WaitTimeout timeout, boolean isToWait)
      throws InterruptedException {
    if (priority.level() != 0) {
      LOG.warn(
          "{} waits without its priority: the cluster is etcd, has members of 0.2, or was just restored",
          key);
    }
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
          throw noLease(history);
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

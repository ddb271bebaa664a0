package io.leasehold.client;

import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Order;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.WatchEvent.Changed;
import io.leasehold.client.WatchEvent.Compacted;
import io.leasehold.client.WatchEvent.Ended;
import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.LockService;
import io.leasehold.client.internal.LockService.Outcome;
import io.leasehold.client.internal.grpc.CallFutures;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Represents one key in a {@link WaitQueue}, ordered by create revision as in etcd's recipes. The
 * key is attached to a lease and contains its ID, so enqueueing again finds the same entry.
 *
 * <p>One thread at a time; any thread may verify an admitted entry.
 */
final class QueueEntry {
  /**
   * Factor by which the read limit grows when keys of nested lock names hide the competing entries.
   */
  private static final long READ_GROWTH = 64;

  private final ClientContext core;
  private final WaitQueue queue;
  private final KeptLease lease;
  private final Bytes key;
  private final long createRevision;
  private final Rank rank;

  /** Null for an entry that the recipe has created. */
  private LockService.@Nullable Ticket ticket;

  private volatile boolean isReleasedByService;

  /** Lists what was known of an entry's turn when it was created. */
  private enum Rank {
    FIRST,
    BEHIND,
    UNCLEAR
  }

  /** Stands for a history that the client has left. */
  private static final long FORMER_HISTORY = -1;

  /** The history in which this entry was created or last verified. */
  private volatile long history;

  private QueueEntry(
      ClientContext core,
      WaitQueue queue,
      KeptLease lease,
      Bytes key,
      long history,
      long createRevision,
      Rank rank) {
    this.core = core;
    this.queue = queue;
    this.lease = lease;
    this.key = key;
    this.history = history;
    this.createRevision = createRevision;
    this.rank = rank;
  }

  /** Returns the entry of a ticket that has joined its queue. */
  static QueueEntry of(
      ClientContext core,
      WaitQueue queue,
      LockService.Request request,
      KeptLease lease,
      LockService.Ticket ticket) {
    long token = ticket.token();
    QueueEntry entry =
        new QueueEntry(
            core, queue, lease, request.key().bytes(), request.history(), token, Rank.UNCLEAR);
    entry.ticket = ticket;
    return entry;
  }

  /**
   * Returns the request that adds an entry to the end of a queue, or finds the existing one by its
   * key.
   */
  static Txn taking(WaitQueue queue, Bytes key, KeptLease lease, Bytes value) {
    Read oldest = Read.of(queue.range()).order(Order.OLDEST_FIRST).limit(queue.permits());
    return Txn.when(Condition.missing(key))
        .then(new Put(key, value, lease.id()), oldest)
        .otherwise(Read.of(KeyRange.of(key)), oldest)
        .repeatable();
  }

  /**
   * Returns the entry that a request created or found.
   *
   * @param history the client's history before the request was sent
   */
  static QueueEntry of(
      ClientContext core,
      WaitQueue queue,
      Bytes key,
      KeptLease lease,
      long history,
      TxnResult result) {
    long created =
        result.succeeded() ? result.revision() : result.found(0).entries().get(0).createRevision();
    List<KeyEntry> oldest = result.found(1).entries();
    long before =
        oldest.stream()
            .filter(one -> one.createRevision() < created && queue.isRival(one.key()))
            .count();
    boolean mayBeFirst = before < queue.permits();
    // Keys of nested lock names may have filled the read limit and hidden competing entries.
    boolean isComplete =
        oldest.size() < queue.permits()
            || oldest.stream().allMatch(one -> queue.isRival(one.key()));
    // A restore brings back keys that were released. Their places and tokens must not be reused.
    boolean mayBeRestored = !result.succeeded() && history != 0;
    return new QueueEntry(
        core,
        queue,
        lease,
        key,
        mayBeRestored ? FORMER_HISTORY : history,
        created,
        !mayBeFirst ? Rank.BEHIND : isComplete ? Rank.FIRST : Rank.UNCLEAR);
  }

  /** Returns what to throw when the cluster has no such lease. */
  static LeaseLostException noLease(KeptLease lease, LossReason likely) {
    return new LeaseLostException(
        "the lease is gone: no place in line", lease.lossReason().orElse(likely));
  }

  /** Removes an entry that may or may not have been created; false if there was none. */
  static CompletableFuture<Boolean> abandon(ClientContext core, Bytes key) {
    return deleteIf(core, Condition.exists(key));
  }

  WaitQueue queue() {
    return queue;
  }

  Bytes key() {
    return key;
  }

  KeptLease lease() {
    return lease;
  }

  /** Returns this entry's create revision, which is the fencing token once it is first. */
  long createRevision() {
    return createRevision;
  }

  /** Returns the history in which this entry was created or last verified. */
  long history() {
    return history;
  }

  /**
   * Returns whether the client has moved to another history since this entry was created or
   * verified.
   */
  boolean isOfFormerHistory() {
    return history != core.histories().moves();
  }

  /**
   * Returns whether this entry was known to be first when it was created, in the current history.
   */
  boolean isFirst() {
    return rank == Rank.FIRST && !isOfFormerHistory();
  }

  /** Queries whether this entry is first, if that was unclear when it was created. */
  boolean isFirstAfterAll(WaitTimeout timeout) throws InterruptedException {
    try {
      return rank == Rank.UNCLEAR && admits(timeout.await(readOlder())) && isStillThere(timeout);
    } catch (TimeoutException e) {
      return false;
    }
  }

  /**
   * Waits until this entry is first; false if the cluster has not confirmed that within the
   * timeout, or the entry is of a former history.
   *
   * @param lost completes when the lease is lost, and ends the wait
   */
  boolean awaitTurn(CompletableFuture<LossReason> lost, WaitTimeout timeout)
      throws InterruptedException {
    if (isFirst()) {
      return true;
    }
    while (!isOfFormerHistory()) {
      Older older;
      try {
        older = timeout.await(readOlder());
        if (admits(older)) {
          return isStillThere(timeout);
        }
      } catch (TimeoutException e) {
        return false;
      } catch (UnavailableException e) {
        if (lease.state() == LeaseState.LOST) {
          LeaseLostException over = lost();
          over.addSuppressed(e);
          throw over;
        }
        // The queue entry is kept as long as the lease lives.
        continue;
      }
      if (!awaitFewer(older, lost, timeout)) {
        return false;
      }
    }
    return false;
  }

  /** Holds the competing entries ahead of an entry, as of a revision. */
  private record Older(List<Bytes> keys, long revision) {}

  /**
   * Reads the competing entries ahead of this one; only the last of them if the queue has one
   * permit.
   */
  private CompletableFuture<Older> readOlder() {
    return readOlder(queue.permits() == 1 ? 1 : 0);
  }

  private CompletableFuture<Older> readOlder(long limit) {
    Read all = Read.of(queue.range()).createdBefore(createRevision).order(Order.NEWEST_FIRST);
    return core.keys().found(all.limit(limit)).thenCompose(found -> olderAmong(found, limit));
  }

  private CompletableFuture<Older> olderAmong(Found found, long limit) {
    List<Bytes> keys = found.entries().stream().map(KeyEntry::key).filter(queue::isRival).toList();
    if (limit == 0 || found.entries().size() < limit) {
      return CompletableFuture.completedFuture(new Older(keys, found.revision()));
    }
    // The last keys may belong to nested names. If so, read on until a competing entry or the end.
    return keys.isEmpty()
        ? readOlder(limit * READ_GROWTH)
        : CompletableFuture.completedFuture(new Older(keys.subList(0, 1), found.revision()));
  }

  private boolean admits(Older older) {
    return older.keys().size() < queue.permits();
  }

  private CompletableFuture<Boolean> exists() {
    return core.keys()
        .found(Read.of(KeyRange.of(key)))
        .thenApply(
            found ->
                found.entries().stream().anyMatch(one -> one.createRevision() == createRevision));
  }

  /**
   * Asks the cluster whether this entry exists and is first, with two concurrent linearizable
   * reads. If so, the entry belongs to the current history. The result is a direct future.
   */
  CompletableFuture<Boolean> verify() {
    long asked = core.histories().moves();
    return exists()
        .thenCombine(readOlder(), (exists, older) -> exists && admits(older))
        .thenCompose(
            isHeld -> {
              if (asked != core.histories().moves()) {
                return verify();
              }
              if (isHeld) {
                history = asked;
              }
              return CompletableFuture.completedFuture(isHeld);
            });
  }

  /** Asks the cluster whether this entry is held, unless it is lost by this process's own clock. */
  boolean confirm() {
    return lease.state() != LeaseState.LOST
        && CallFutures.await(verify())
        && lease.state() != LeaseState.LOST;
  }

  /**
   * Checks that this entry exists; false if it is of a former history.
   *
   * @throws LeaseLostException if it was deleted
   */
  private boolean isStillThere(WaitTimeout timeout) throws InterruptedException, TimeoutException {
    boolean exists = timeout.await(exists());
    if (isOfFormerHistory()) {
      return false;
    }
    if (!exists) {
      throw gone();
    }
    return true;
  }

  /** Waits until fewer entries are ahead than there are permits; false on timeout. */
  private boolean awaitFewer(Older before, CompletableFuture<LossReason> lost, WaitTimeout timeout)
      throws InterruptedException {
    Set<Bytes> left = new HashSet<>(before.keys());
    // A waiter with a single predecessor must not be notified of all other entries.
    KeyRange watched = queue.permits() == 1 ? KeyRange.of(before.keys().get(0)) : queue.range();
    CompletableFuture<Void> gone = new CompletableFuture<>();
    Watcher watcher =
        core.watches()
            .watch(
                watched,
                history,
                before.revision() + 1,
                event -> {
                  if (isEnd(event, left)) {
                    boolean unused = gone.complete(null);
                  }
                },
                Runnable::run);
    try {
      Object unused = timeout.await(CompletableFuture.anyOf(gone, lost));
    } catch (TimeoutException e) {
      return false;
    } finally {
      watcher.close();
    }
    if (lost.isDone()) {
      LossReason reason = lost.join();
      throw new LeaseLostException("the lease was lost while waiting in the queue", reason);
    }
    return true;
  }

  /** Whether the queue must be read again. Called by one thread at a time. */
  private boolean isEnd(WatchEvent event, Set<Bytes> left) {
    if (event instanceof Changed changed) {
      for (KeyChange change : changed.changes()) {
        if (change.isDeletion()) {
          boolean unused = left.remove(change.entry().key());
        }
      }
      return left.size() < queue.permits();
    }
    return event instanceof Compacted || event instanceof Ended;
  }

  /** Returns what to throw when the key is deleted in the queue. */
  LeaseLostException gone() {
    return new LeaseLostException(
        "the place in line is gone: " + key, lease.lossReason().orElse(LossReason.REVOKED));
  }

  /** Returns what to throw when the lease is found lost. */
  LeaseLostException lost() {
    LossReason reason = lease.lossReason().orElse(LossReason.CLOSED);
    return new LeaseLostException("the lease that holds the lock is lost: " + reason, reason);
  }

  /** Completes when the held key is gone; with UNSUPPORTED if only a watch can detect that. */
  CompletableFuture<Outcome> ended() {
    return ticket == null ? CompletableFuture.completedFuture(Outcome.UNSUPPORTED) : ticket.ended();
  }

  /**
   * Returns a direct future that completes when the holder is asked to hand over. Only the service
   * can report that.
   */
  CompletableFuture<HandOverRequest> handOver() {
    return ticket == null ? new CompletableFuture<>() : ticket.handOver();
  }

  /** Stops following the key. */
  void forget() {
    if (ticket != null) {
      ticket.forget();
    }
  }

  /** Removes the entry; the result tells whether it existed until then. */
  CompletableFuture<Boolean> leave() {
    CompletableFuture<Outcome> released =
        ticket == null ? CompletableFuture.completedFuture(Outcome.UNSUPPORTED) : ticket.release();
    return released.thenCompose(
        outcome -> {
          isReleasedByService = outcome == Outcome.RELEASED;
          return outcome == Outcome.UNSUPPORTED
              ? delete(core, key, createRevision)
              : CompletableFuture.completedFuture(isReleasedByService);
        });
  }

  /** Returns whether a release has removed the entry, and with it a lease that came with it. */
  boolean isReleasedByService() {
    return isReleasedByService;
  }

  /** Deletes a key, unless it was created at another revision; false if it did not. */
  static CompletableFuture<Boolean> delete(ClientContext core, Bytes key, long createRevision) {
    return deleteIf(core, Condition.createdAt(key, createRevision));
  }

  private static CompletableFuture<Boolean> deleteIf(ClientContext core, Condition condition) {
    return core.keys()
        .committed(Txn.when(condition).then(new Delete(KeyRange.of(condition.key()))).repeatable())
        .thenApply(TxnResult::succeeded);
  }
}

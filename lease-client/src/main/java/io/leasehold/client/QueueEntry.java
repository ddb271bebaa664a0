package io.leasehold.client;

import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Order;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.WatchEvent.Changed;
import io.leasehold.client.WatchEvent.Compacted;
import io.leasehold.client.WatchEvent.Ended;
import io.leasehold.client.internal.Foundation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * A place in a {@link WaitQueue} of keys, as etcd's recipes have it: whoever's key came to be first
 * is first. The key hangs on a lease and carries its ID, so taking the same place again finds it.
 *
 * <p>One thread at a time.
 */
final class QueueEntry {
  /** By how much more is read each time when keys of longer names hide the rivals. */
  private static final long READ_GROWTH = 64;

  private final Foundation core;
  private final WaitQueue line;
  private final KeptLease lease;
  private final Bytes key;
  private final long createRevision;
  private final boolean isFirst;
  private final boolean isUnclear;

  private QueueEntry(
      Foundation core,
      WaitQueue line,
      KeptLease lease,
      Bytes key,
      long createRevision,
      boolean isFirst,
      boolean isUnclear) {
    this.core = core;
    this.line = line;
    this.lease = lease;
    this.key = key;
    this.createRevision = createRevision;
    this.isFirst = isFirst;
    this.isUnclear = isUnclear;
  }

  /** Takes a place at the end of a line. Fails if the lease is gone. */
  static QueueEntry take(Foundation core, WaitQueue line, Bytes key, KeptLease lease, Bytes value) {
    try {
      return of(core, line, key, lease, core.keys().commit(taking(line, key, lease, value)));
    } catch (LeaseNotFoundException e) {
      throw noLease(lease);
    }
  }

  /** Returns the request that takes a place at the end of a line, or finds it under its key. */
  static Txn taking(WaitQueue line, Bytes key, KeptLease lease, Bytes value) {
    Read oldest = Read.of(line.range()).order(Order.OLDEST_FIRST).limit(line.permits());
    return Txn.when(Condition.missing(key))
        .then(new Put(key, value, lease.id()), oldest)
        .otherwise(Read.of(KeyRange.of(key)), oldest)
        .repeatable();
  }

  /** Returns the place that a request took or found. */
  static QueueEntry of(
      Foundation core, WaitQueue line, Bytes key, KeptLease lease, TxnResult result) {
    long created =
        result.succeeded() ? result.revision() : result.found(0).entries().get(0).createRevision();
    List<KeyEntry> oldest = result.found(1).entries();
    long before =
        oldest.stream()
            .filter(one -> one.createRevision() < created && line.isRival(one.key()))
            .count();
    boolean mayBeFirst = before < line.permits();
    // Keys of longer names may have left no room for those of rivals.
    boolean isComplete =
        oldest.size() < line.permits() || oldest.stream().allMatch(one -> line.isRival(one.key()));
    return new QueueEntry(
        core, line, lease, key, created, mayBeFirst && isComplete, mayBeFirst && !isComplete);
  }

  /** Returns what to throw when the cluster has no such lease. */
  static LeaseLostException noLease(KeptLease lease) {
    return new LeaseLostException(
        "the lease is gone: no place in line", lease.lossReason().orElse(LossReason.REVOKED));
  }

  /** Gives up a place of which it is not known whether it was taken. */
  static CompletableFuture<TxnResult> abandon(Foundation core, Bytes key) {
    return core.keys()
        .committed(Txn.when(Condition.exists(key)).then(new Delete(KeyRange.of(key))).repeatable());
  }

  Bytes key() {
    return key;
  }

  KeptLease lease() {
    return lease;
  }

  /** Returns the revision at which this place was taken: the fencing token once it is first. */
  long createRevision() {
    return createRevision;
  }

  /** Returns whether this place was certainly first when it was taken. */
  boolean isFirst() {
    return isFirst;
  }

  /** Asks whether this place is first if that was not clear when it was taken. */
  boolean isFirstAfterAll(WaitTimeout patience) throws InterruptedException {
    try {
      if (!isUnclear || readOlder(patience).keys().size() >= line.permits()) {
        return false;
      }
      requireStillThere(patience);
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  /**
   * Waits until this place is first; false if it is not in time, or the cluster has not said so.
   *
   * @param lost completes when the lease is lost, and ends the wait
   */
  boolean awaitTurn(CompletableFuture<LossReason> lost, WaitTimeout patience)
      throws InterruptedException {
    if (isFirst) {
      return true;
    }
    while (true) {
      Older older;
      try {
        older = readOlder(patience);
        if (older.keys().size() < line.permits()) {
          requireStillThere(patience);
          return true;
        }
      } catch (TimeoutException e) {
        return false;
      } catch (UnavailableException e) {
        if (lease.state() == LeaseState.LOST) {
          LeaseLostException over = lost();
          over.addSuppressed(e);
          throw over;
        }
        // The place in line is kept as long as the lease lives.
        continue;
      }
      if (!awaitFewer(older, lost, patience)) {
        return false;
      }
    }
  }

  /** The rivals before a place, as of a revision. */
  private record Older(List<Bytes> keys, long revision) {}

  /** Reads the rivals before this place: of a line for one, the last of them alone. */
  private Older readOlder(WaitTimeout patience) throws InterruptedException, TimeoutException {
    Read all = Read.of(line.range()).createdBefore(createRevision).order(Order.NEWEST_FIRST);
    // The last may belong to a longer name; then more are read, until there is a rival, or no more.
    long limit = line.permits() == 1 ? 1 : 0;
    while (true) {
      Found found = patience.await(core.keys().found(all.limit(limit)));
      List<Bytes> keys = found.entries().stream().map(KeyEntry::key).filter(line::isRival).toList();
      if (limit == 0 || found.entries().size() < limit) {
        return new Older(keys, found.revision());
      }
      if (!keys.isEmpty()) {
        return new Older(keys.subList(0, 1), found.revision());
      }
      limit *= READ_GROWTH;
    }
  }

  /** Asks the cluster whether this place is there: one linearizable read. */
  boolean isStillThere() {
    return isOwn(core.keys().read(Read.of(KeyRange.of(key))).entries());
  }

  private boolean isOwn(List<KeyEntry> found) {
    return !found.isEmpty() && found.get(0).createRevision() == createRevision;
  }

  /** Asks the cluster whether this place is held, unless it is lost by this process's own clock. */
  boolean confirm() {
    return lease.state() != LeaseState.LOST && isStillThere() && lease.state() != LeaseState.LOST;
  }

  private void requireStillThere(WaitTimeout patience)
      throws InterruptedException, TimeoutException {
    if (!isOwn(patience.await(core.keys().found(Read.of(KeyRange.of(key)))).entries())) {
      throw new LeaseLostException(
          "the place in line is gone: " + key, lease.lossReason().orElse(LossReason.REVOKED));
    }
  }

  /** Waits until too few of those before are left to be waited for; false: not in time. */
  private boolean awaitFewer(Older before, CompletableFuture<LossReason> lost, WaitTimeout patience)
      throws InterruptedException {
    Set<Bytes> left = new HashSet<>(before.keys());
    // Who waits for one alone must not hear of all the others.
    KeyRange watched = line.permits() == 1 ? KeyRange.of(before.keys().get(0)) : line.range();
    CompletableFuture<Void> gone = new CompletableFuture<>();
    Watcher watcher =
        core.watches()
            .watch(
                watched,
                before.revision() + 1,
                event -> {
                  if (isEnd(event, left)) {
                    boolean unused = gone.complete(null);
                  }
                },
                Runnable::run);
    try {
      Object unused = patience.await(CompletableFuture.anyOf(gone, lost));
    } catch (TimeoutException e) {
      return false;
    } finally {
      watcher.close();
    }
    if (lost.isDone()) {
      LossReason reason = lost.join();
      throw new LeaseLostException("the lease was lost while waiting in line", reason);
    }
    return true;
  }

  /** Whether the line must be looked at again. Called by one thread at a time. */
  private boolean isEnd(WatchEvent event, Set<Bytes> left) {
    if (event instanceof Changed changed) {
      for (KeyChange change : changed.changes()) {
        if (change.isDeletion()) {
          boolean unused = left.remove(change.entry().key());
        }
      }
      return left.size() < line.permits();
    }
    return event instanceof Compacted || event instanceof Ended;
  }

  /** Returns what to throw when the lease is found lost. */
  LeaseLostException lost() {
    LossReason reason = lease.lossReason().orElse(LossReason.CLOSED);
    return new LeaseLostException("the lease that holds the lock is lost: " + reason, reason);
  }

  /** Gives the place up; ends when it certainly is given up, or certainly cannot be now. */
  CompletableFuture<TxnResult> leave() {
    return core.keys()
        .committed(
            Txn.when(Condition.createdAt(key, createRevision))
                .then(new Delete(KeyRange.of(key)))
                .repeatable());
  }
}

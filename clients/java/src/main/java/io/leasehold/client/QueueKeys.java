package io.leasehold.client;

import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.internal.ClientContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the queue entries that a session uses, and deletes those that a restore has brought back
 * after the session released them. Any thread.
 *
 * <p>Such a key is attached to the session's lease, so it would block its queue for as long as the
 * session lives.
 */
final class QueueKeys {
  private static final Logger LOG = LoggerFactory.getLogger(QueueKeys.class);

  /** Beyond this many names, the form of a key and its value alone identify a queue entry. */
  static final int PREFIXES_MAX = 1024;

  private static final long RETRY_NANOS = Duration.ofMillis(250).toNanos();

  private final Session session;

  /** The keys of waiters and holders, with their entry once it is created. */
  private final Map<Bytes, Optional<QueueEntry>> claims = new ConcurrentHashMap<>();

  /** The queues that the session has joined. They tell its entries from its user's own keys. */
  private final Set<Bytes> prefixes = ConcurrentHashMap.newKeySet();

  /** The last history in which the lease was known to have no stale entries. */
  private volatile long cleanHistory;

  QueueKeys(Session session, long history) {
    this.session = session;
    this.cleanHistory = history;
  }

  /** Returns whether no entry that the session has released can exist in a history. */
  boolean isCleanIn(long history) {
    return cleanHistory == history;
  }

  /** Protects a key from deletion. Call it before the request that creates the key. */
  void claim(WaitQueue queue, Bytes key) {
    if (prefixes.size() < PREFIXES_MAX) {
      prefixes.add(queue.own());
    }
    claims.put(key, Optional.empty());
  }

  /** Records the entry of a claimed key. */
  void claim(QueueEntry entry) {
    claims.put(entry.key(), Optional.of(entry));
  }

  /** Ends the claim of a waiter. */
  void unclaim(Bytes key) {
    claims.remove(key);
  }

  /** Ends the claim of a holder, unless a later waiter has claimed the same key. */
  void unclaim(QueueEntry entry) {
    claims.remove(entry.key(), Optional.of(entry));
  }

  /** Deletes the unclaimed entries that are attached to the session's lease in a new history. */
  void historyChanged() {
    deleteUnclaimed(session.lease(), session.core().histories().moves());
  }

  private void deleteUnclaimed(KeptLease lease, long history) {
    ClientContext core = session.core();
    if (history != core.histories().moves()) {
      return;
    }
    if (prefixes.isEmpty() || lease.state() == LeaseState.LOST) {
      cleanHistory = history;
      return;
    }
    var unused =
        core.attachedKeys(lease.id())
            .thenCompose(keys -> deleteUnclaimed(keys, lease.id()))
            .whenComplete(
                (isDone, failure) -> {
                  if (failure != null && failure.getCause() instanceof RefusedException refusal) {
                    LOG.warn(
                        "locks from before a restore may stay taken until their session is closed",
                        refusal);
                  } else if (failure != null || !isDone) {
                    var unusedRetry =
                        core.owner()
                            .executeAt(
                                core.clock().nanoTime() + RETRY_NANOS,
                                () -> deleteUnclaimed(lease, history));
                  } else {
                    cleanHistory = history;
                  }
                });
  }

  /** Returns whether every entry is now deleted or verified. */
  private CompletableFuture<Boolean> deleteUnclaimed(List<Bytes> keys, long leaseId) {
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    for (Bytes key : keys) {
      Optional<Bytes> prefix = WaitQueue.prefixOf(key, leaseId);
      boolean isJoined = prefix.filter(prefixes::contains).isPresent();
      if (isJoined || (prefix.isPresent() && prefixes.size() >= PREFIXES_MAX)) {
        all =
            all.thenCombine(
                session
                    .core()
                    .keys()
                    .found(Read.of(KeyRange.of(key)))
                    .thenCompose(found -> deleteIfUnclaimed(found, isJoined)),
                Boolean::logicalAnd);
      }
    }
    return all;
  }

  /**
   * The claim is checked after the read: a key that is claimed later has another create revision.
   */
  private CompletableFuture<Boolean> deleteIfUnclaimed(Found found, boolean isJoined) {
    if (found.entries().isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    KeyEntry stored = found.entries().get(0);
    Optional<QueueEntry> claim = claims.get(stored.key());
    if (claim != null) {
      // A waiter or holder of the former history may still give the key up.
      return CompletableFuture.completedFuture(
          claim.filter(entry -> !entry.isOfFormerHistory()).isPresent());
    }
    if (!isJoined && !LockHolder.of(stored).name().equals(session.core().name())) {
      return CompletableFuture.completedFuture(true);
    }
    LOG.info("deleting {}, which is left over from a former history", stored.key());
    return QueueEntry.delete(session.core(), stored.key(), stored.createRevision())
        .thenApply(result -> true);
  }
}

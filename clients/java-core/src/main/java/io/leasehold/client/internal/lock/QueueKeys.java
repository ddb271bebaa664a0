package io.leasehold.client.internal.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.Bytes;
import io.leasehold.client.internal.FailureLog;
import io.leasehold.client.internal.cluster.LeaseContext;
import io.leasehold.client.internal.cluster.Retry;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gives each key of a session's lease to one {@link QueueEntry} at a time, and deletes stray keys.
 * Any thread.
 *
 * <p>A restore or a late request can bring back a key that was released. It would block its queue
 * for as long as the session lives, and its place and token must not be used again.
 */
public final class QueueKeys {
  /** Beyond this many names, the form of a key and its value alone identify a queue entry. */
  public static final int PREFIXES_MAX = 1024;

  private static final long LATE_SCAN_NANOS = Duration.ofSeconds(5).toNanos();

  /** Covers far more time than a member holds a request. */
  private static final int LATE_SCANS = 6;

  final FailureLog removals = new FailureLog("to release a lock");

  private final LeaseContext leasing;
  private final OwnedLease lease;
  private final FailureLog scans;

  @GuardedBy("this")
  private final Map<Bytes, QueueEntry> claims = new HashMap<>();

  /** The queues that the session has joined. They tell its entries from its user's own keys. */
  @GuardedBy("this")
  private final Set<Bytes> prefixes = new HashSet<>();

  /** The last incarnation in which all stray keys were found. */
  private volatile long scannedIncarnation;

  /** The scans that are still to come; a timer or a scan is under way unless this is 0. */
  private final AtomicInteger lateScans = new AtomicInteger();

  QueueKeys(LeaseContext leasing, OwnedLease lease) {
    this.leasing = leasing;
    this.lease = lease;
    scans = new FailureLog("to find the locks that a restore or a late request has brought back");
    scannedIncarnation = leasing.incarnations().moves();
  }

  /**
   * Gives an entry its key. Completes when no earlier use of that key is left in the cluster, and
   * fails with an attempt to remove one.
   */
  CompletableFuture<?> claim(WaitQueue queue, QueueEntry entry, long incarnation) {
    QueueEntry former;
    synchronized (this) {
      if (entry.isLeaving()) {
        return CompletableFuture.completedFuture(null);
      }
      if (prefixes.size() < PREFIXES_MAX) {
        prefixes.add(queue.own());
      }
      former = claims.putIfAbsent(entry.key, entry);
      if (former == null && scannedIncarnation == incarnation) {
        return CompletableFuture.completedFuture(null);
      }
    }
    return former == null
        ? entry.deleteStray()
        : former.whenRemoved().thenCompose(removed -> claim(queue, entry, incarnation));
  }

  /** Frees the key of an entry, unless a stray key may have its name. */
  synchronized boolean unclaim(QueueEntry entry) {
    if (entry.mayHaveStray && !lease.isLost()) {
      return false;
    }
    claims.remove(entry.key, entry);
    return true;
  }

  /** Deletes the keys that late requests may create, once they are not in use. */
  void scanLater() {
    if (lateScans.getAndSet(LATE_SCANS) == 0) {
      planLateScan();
    }
  }

  private void planLateScan() {
    Runnable done =
        () -> {
          if (lateScans.decrementAndGet() > 0) {
            planLateScan();
          }
        };
    leasing
        .scheduler()
        .after(LATE_SCAN_NANOS, () -> scan(new Retry(leasing.scheduler(), scans), done));
  }

  /**
   * Deletes the entries that are attached to the lease in a new incarnation, once they are not in
   * use.
   */
  void scan() {
    scan(new Retry(leasing.scheduler(), scans), () -> {});
  }

  private void scan(Retry retry, Runnable done) {
    long incarnation = leasing.incarnations().moves();
    if (lease.isLost()) {
      return;
    }
    Set<Bytes> joined;
    synchronized (this) {
      joined = Set.copyOf(prefixes);
    }
    CompletableFuture<List<Bytes>> attached =
        joined.isEmpty()
            ? CompletableFuture.completedFuture(List.of())
            : leasing.leases().attachedKeys(lease.id());
    var unused =
        attached.whenComplete(
            (keys, failure) -> {
              if (failure != null) {
                retry.failed(failure, () -> scan(retry, done));
                return;
              }
              retry.succeeded();
              for (Bytes key : keys) {
                WaitQueue.prefixOf(key, lease.id())
                    .map(joined::contains)
                    .filter(isJoined -> isJoined || joined.size() == PREFIXES_MAX)
                    .ifPresent(isJoined -> deleteWhenUnused(key, isJoined));
              }
              scannedIncarnation = Math.max(scannedIncarnation, incarnation);
              done.run();
            });
  }

  private void deleteWhenUnused(Bytes key, boolean isCertainlyEntry) {
    QueueEntry stray = new QueueEntry(leasing, key, lease.id(), false, lease);
    stray.needsOwnValue = !isCertainlyEntry;
    synchronized (this) {
      claims.computeIfAbsent(key, unclaimed -> stray).mayHaveStray = true;
    }
    stray.remove();
  }
}

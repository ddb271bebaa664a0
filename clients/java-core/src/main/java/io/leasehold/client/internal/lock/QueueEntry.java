package io.leasehold.client.internal.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import io.leasehold.client.internal.cluster.LeaseContext;
import io.leasehold.client.internal.cluster.Retry;
import io.leasehold.client.internal.protocol.LockProtocol.Removal;
import io.leasehold.client.internal.protocol.LockProtocol.Ticket;
import io.leasehold.client.internal.protocol.LockSpec;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Represents one use of a key in a {@link WaitQueue}, and removes it. Any thread.
 *
 * <p>Under a session's lease, the removal is retried until it is confirmed or the lease is lost. A
 * lease of the key's own is ended after the first attempt.
 */
final class QueueEntry {
  private static final Logger LOG = LoggerFactory.getLogger(QueueEntry.class);

  final Bytes key;
  final long leaseId;

  /** Completes when the key is gone, or left to the end of its lease. */
  final CompletableFuture<Void> removed = new CompletableFuture<>();

  /** Whether a key of this name with another token may exist; see {@link QueueKeys}. */
  volatile boolean mayHaveStray;

  /** Whether only its value tells a stray key from a key of the user. */
  volatile boolean needsOwnValue;

  /** Whether the key was found missing. Set before a lease of its own is closed. */
  volatile boolean wasGone;

  /** Null until the request is sent. */
  volatile @Nullable Ticket ticket;

  /** Null until the response, if the lease comes with the key. */
  volatile @Nullable OwnedLease lease;

  private final LeaseContext leasing;
  private final boolean ownsLease;
  private final boolean bringsLease;

  /** The latest attempt to remove the key. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<Boolean> attempt;

  @GuardedBy("this")
  private @Nullable Retry retry;

  QueueEntry(
      LeaseContext leasing,
      Bytes key,
      long leaseId,
      boolean ownsLease,
      @Nullable OwnedLease lease) {
    this.leasing = leasing;
    this.key = key;
    this.leaseId = leaseId;
    this.ownsLease = ownsLease;
    this.bringsLease = lease == null;
    this.lease = lease;
  }

  synchronized boolean isLeaving() {
    return attempt != null;
  }

  /** As {@link #removed}, but a removal that has begun is tried now, and its failure reported. */
  CompletableFuture<?> whenRemoved() {
    return isLeaving() ? remove() : removed;
  }

  /** Attempts the removal, unless that is under way or done; false if the key was found missing. */
  @CanIgnoreReturnValue
  CompletableFuture<Boolean> remove() {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    synchronized (this) {
      if (attempt != null && !attempt.isCompletedExceptionally()) {
        return attempt;
      }
      attempt = result;
    }
    if (ownsLease) {
      removeWithLease(result);
    } else {
      removeFrom(Objects.requireNonNull(lease), result);
    }
    return result;
  }

  /**
   * Ends this without a request for the key, which has another lease now, or ends with a lost one.
   */
  void abandon() {
    ticket = null;
    remove();
  }

  private void removeFrom(OwnedLease shared, CompletableFuture<Boolean> result) {
    // A lost lease needs no response, and an unresponsive cluster sends none.
    shared.onEnd(result, () -> finish(shared, result, true));
    if (!result.isDone()) {
      var unused =
          release()
              .thenCompose(this::complete)
              .whenComplete(
                  (wasThere, failure) -> {
                    if (failure == null) {
                      finish(shared, result, wasThere);
                    } else {
                      retry(shared, result, failure);
                    }
                  });
    }
  }

  private void finish(OwnedLease shared, CompletableFuture<Boolean> result, boolean wasThere) {
    if (!shared.keys().unclaim(this)) {
      mayHaveStray = false;
      var unused =
          deleteStray()
              .whenComplete(
                  (isDeleted, failure) -> {
                    if (failure == null) {
                      finish(shared, result, wasThere);
                    } else {
                      mayHaveStray = true;
                      retry(shared, result, failure);
                    }
                  });
      return;
    }
    synchronized (this) {
      if (retry != null) {
        retry.close();
      }
    }
    removed.complete(null);
    result.complete(wasThere);
  }

  private void retry(OwnedLease shared, CompletableFuture<Boolean> result, Throwable failure) {
    if (result.completeExceptionally(failure)) {
      synchronized (this) {
        retry = retry == null ? new Retry(leasing.scheduler(), shared.keys().removals) : retry;
        retry.failed(
            failure,
            () -> {
              remove();
            });
      }
    }
  }

  private void removeWithLease(CompletableFuture<Boolean> result) {
    OwnedLease own = lease;
    if (own != null) {
      own.expectEnd();
    }
    CompletableFuture<Removal> released = release();
    var unused =
        released
            .thenCompose(this::complete)
            .whenComplete(
                (wasThere, failure) -> {
                  Removal removal = failure == null ? released.join() : Removal.BY_DELETE;
                  wasGone = failure == null && !wasThere;
                  var unusedEnd =
                      endLease(removal).whenComplete((ended, problem) -> removed.complete(null));
                  result.complete(!wasGone);
                });
  }

  private CompletableFuture<Void> endLease(Removal removal) {
    OwnedLease own = lease;
    boolean hasEnded = bringsLease && removal == Removal.RELEASED;
    if (own != null) {
      return own.endAfterRemoval(hasEnded);
    }
    return hasEnded || removal == Removal.NOT_NEEDED
        ? completedFuture(null)
        : leasing.leases().revoked(leaseId);
  }

  private CompletableFuture<Removal> release() {
    Ticket sent = ticket;
    return sent == null ? completedFuture(Removal.NOT_NEEDED) : sent.release();
  }

  private CompletableFuture<Boolean> complete(Removal removal) {
    Ticket sent = ticket;
    return switch (removal) {
      case RELEASED, NOT_NEEDED -> completedFuture(true);
      case WAS_GONE -> completedFuture(false);
      case BY_DELETE ->
          sent == null || sent.token() == 0
              ? deleteStray()
              // A waiter of the service may have stepped back to another token.
              : delete(sent.token())
                  .thenCompose(
                      wasThere ->
                          wasThere
                              ? completedFuture(true)
                              : deleteStray().thenApply(isDeleted -> false));
    };
  }

  /**
   * Deletes the key whatever its token is. It is read first, so a late deletion hits no later key.
   */
  CompletableFuture<Boolean> deleteStray() {
    return leasing
        .holderKeys()
        .found(Read.of(KeyRange.of(key)))
        .thenCompose(
            found -> {
              for (KeyEntry stored : found.entries()) {
                if (stored.leaseId() == leaseId
                    && !removed.isDone()
                    && (!needsOwnValue
                        || LockSpec.isOwnValue(leasing.clientName(), stored.value()))) {
                  LOG.info(
                      "deleting {}, which is left over from an earlier request or incarnation",
                      key);
                  return delete(stored.createRevision());
                }
              }
              return completedFuture(false);
            });
  }

  private CompletableFuture<Boolean> delete(long token) {
    Txn txn = Txn.when(Condition.createdAt(key, token)).then(new Delete(KeyRange.of(key)));
    return leasing.holderKeys().committed(txn.repeatable()).thenApply(TxnResult::succeeded);
  }
}

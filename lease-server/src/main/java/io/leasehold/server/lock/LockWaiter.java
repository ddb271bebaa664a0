package io.leasehold.server.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.TxnOpResult;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.server.call.PendingCall;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock or leadership for one call: waits until its lease's key is first in the queue.
 *
 * <p>It writes its key, and waits in {@link LockClaims} as the calls of {@link LocksService} do.
 *
 * <p>Calls with the same lease, on any members, share one entry, and one may cancel while another
 * continues. So each call rewrites the key on entering. A cancelled call deletes the key only if
 * its write is still the latest, since the delete may arrive late. A call that becomes first after
 * another call's write writes again, so the other cannot delete its entry. An entry that was
 * already first when a call wrote it may be held by another call, so this call must not release it.
 *
 * <p>Any thread.
 */
public final class LockWaiter {
  private final KeyAccess keys;
  private final QueueRule rule;
  private final ByteArray key;
  private final long leaseId;
  private final ByteArray value;
  private final Status expired;
  private final CompletableFuture<QueueHead> first = new CompletableFuture<>();

  /** The revision at which this call wrote the key last, 0 for not yet. */
  @GuardedBy("this")
  private long writtenRevision;

  /** Another call with this lease may have been notified that the entry is first. */
  @GuardedBy("this")
  private boolean mayBeHeld;

  private volatile @Nullable Waiting waiting;

  /**
   * @param name the queue's name
   * @param value the key's value when the queue entry is created
   * @param expired the error to fail with when this waiter's key is gone
   */
  public LockWaiter(KeyAccess keys, ByteArray name, long leaseId, ByteArray value, Status expired) {
    this.keys = keys;
    this.rule = new QueueRule(name, QueueRule.Mode.NESTED, 1);
    this.key = rule.key(leaseId, 0);
    this.leaseId = leaseId;
    this.value = value;
    this.expired = expired;
  }

  /** Joins the queue; completes once this waiter is first. */
  public CompletableFuture<QueueHead> enter() {
    if (first.isDone()) {
      return first;
    }
    ClaimMemory memory = keys.claims().memory();
    if (memory.tryReserve(waitingBytes())) {
      failOnError(writeKey(memory));
    } else {
      failOnError(
          memory
              .reserveIfQueued(waitingBytes(), keys, key)
              .thenCompose(reserved -> writeKey(memory)));
    }
    return first;
  }

  private CompletableFuture<Outcome.Transacted> writeKey(ClaimMemory memory) {
    return keys.transact(GuardedTransactions.entering(key, leaseId, value), this::entered)
        .whenComplete((outcome, failure) -> memory.endReservation(waitingBytes()));
  }

  /** The call keeps the value too, in its request. */
  private long waitingBytes() {
    return ClaimMemory.ofWaiter(key, true) + 2L * value.length();
  }

  /** Leaves the queue, unless the wait is over. Deleting the entry is best effort. */
  public void leave() {
    if (first.cancel(false)) {
      Waiting current = waiting;
      if (current != null) {
        keys.claims().remove(current);
      }
      release();
    }
  }

  /**
   * Releases a queue entry that the client was never notified of. Does nothing if there is none
   * yet, or if another call with this lease may hold it.
   */
  public void release() {
    long written;
    synchronized (this) {
      written = mayBeHeld ? 0 : writtenRevision;
    }
    if (written != 0) {
      CompletableFuture<Outcome.Transacted> unused =
          keys.transact(GuardedTransactions.leavingUnlessRewritten(key, written));
    }
  }

  /** Apply thread. */
  private void entered(Outcome.Transacted entered) {
    boolean isNew = entered.result().succeeded();
    long token =
        isNew
            ? entered.revision()
            : ((TxnOpResult.Range) entered.result().results().get(1))
                .keyValues()
                .get(0)
                .createRevision();
    synchronized (this) {
      writtenRevision = entered.revision();
      mayBeHeld = !isNew;
    }
    Waiting claim = new Waiting(token, entered.revision());
    waiting = claim;
    if (keys.claims().await(claim, rule)) {
      synchronized (this) {
        mayBeHeld = false;
      }
      // A waiter that left meanwhile had no entry to delete yet.
      if (first.isCompletedExceptionally()) {
        keys.claims().remove(claim);
        release();
      }
    }
  }

  private final class Waiting extends Claim {
    private final long written;

    Waiting(long token, long written) {
      super(LockWaiter.this.key, token);
      this.written = written;
    }

    @Override
    long heapBytes() {
      return waitingBytes();
    }

    @Override
    void admitted(VersionedKeyValue own, long revision) {
      Status refusal = keys.readRefusal(KeyBounds.prefix(rule.prefix()));
      if (refusal != null) {
        fail(refusal.asRuntimeException());
      } else if (own.modRevision() == written) {
        succeed(token, revision);
      } else if (!first.isDone()) {
        // This call must keep the entry, whatever happens to the call that wrote it last.
        failOnError(
            keys.transact(
                GuardedTransactions.again(key, token, LockWaiter.this.leaseId),
                again -> writtenAgain(token, again)));
      }
    }

    @Override
    void gone(boolean isReleased) {
      expire();
    }
  }

  private void writtenAgain(long token, Outcome.Transacted written) {
    if (!written.result().succeeded()) {
      expire();
      return;
    }
    synchronized (this) {
      writtenRevision = written.revision();
      mayBeHeld = true;
    }
    succeed(token, written.revision());
  }

  private void succeed(long token, long revision) {
    if (!first.complete(new QueueHead(key, token, revision))) {
      release();
    }
  }

  /** Fails the wait, because this waiter's key is gone. */
  private void expire() {
    first.completeExceptionally(expired.asRuntimeException());
  }

  /** A waiter that fails must not block the queue. */
  private void fail(Throwable cause) {
    if (first.completeExceptionally(cause)) {
      release();
    }
  }

  /** Ensures that a failed step ends the wait. */
  private void failOnError(CompletableFuture<Outcome.Transacted> step) {
    var unused =
        step.whenComplete(
            (outcome, failure) -> {
              if (failure != null) {
                fail(PendingCall.cause(failure));
              }
            });
  }
}

package io.leasehold.server.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.TxnOpResult;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.server.call.PendingCall;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock or leadership for one call: waits until its lease's key is first in the queue.
 *
 * <p>It creates a queue entry, which also returns the predecessor, or finds the lease's existing
 * entry and reads the queue. It reads again when the predecessor's key or its own is deleted. Each
 * waiter waits only for its predecessor, so a release wakes only the next. It reports being first
 * only after a read that saw its own key there. A lease that ends while waiting is noticed at once.
 *
 * <p>Calls with the same lease, on any members, share one entry, and one may cancel while another
 * continues. So each call rewrites the key on entering. A cancelled call deletes the key only if
 * its write is still the latest, since the delete may arrive late. A call that becomes first after
 * another call's write writes again, so the other cannot delete its entry. An entry that was
 * already first when a call wrote it may be held by another call, so this call must not release it.
 *
 * <p>Any thread. The future completes outside the lock.
 */
public final class LockWaiter {
  private final KeyAccess keys;
  private final LockQueue queue;
  private final ByteArray key;
  private final long leaseId;
  private final ByteArray value;
  private final Status expired;
  private final CompletableFuture<QueueHead> first = new CompletableFuture<>();

  @GuardedBy("this")
  private long createRevision;

  /** The revision at which this call wrote the key last, 0 for not yet. */
  @GuardedBy("this")
  private long writtenRevision;

  /** Another call with this lease may have been notified that the entry is first. */
  @GuardedBy("this")
  private boolean mayBeHeld;

  @GuardedBy("this")
  private @Nullable Waiting waiting;

  /**
   * @param name the queue's name
   * @param value the key's value when the queue entry is created
   * @param expired the error to fail with when this waiter's key is gone
   */
  public LockWaiter(KeyAccess keys, ByteArray name, long leaseId, ByteArray value, Status expired) {
    this.keys = keys;
    this.queue = LockQueue.named(name);
    this.key = queue.keyOf(leaseId);
    this.leaseId = leaseId;
    this.value = value;
    this.expired = expired;
  }

  /** Joins the queue; completes once this waiter is first. */
  public CompletableFuture<QueueHead> enter() {
    if (!first.isDone()) {
      failOnError(keys.transact(queue.entering(key, leaseId, value)).thenAccept(this::entered));
    }
    return first;
  }

  /** Leaves the queue, unless the wait is over. Deleting the entry is best effort. */
  public void leave() {
    if (first.cancel(false)) {
      stopWaiting();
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

  private void entered(Outcome.Transacted entered) {
    boolean isNew = entered.result().succeeded();
    List<TxnOpResult> results = entered.result().results();
    List<VersionedKeyValue> newest = isNew ? keyValues(results.get(1)) : List.of();
    long created = isNew ? entered.revision() : onlyKey(results.get(1)).createRevision();
    boolean isFirst =
        isNew ? newest.size() == 1 : onlyKey(results.get(2)).createRevision() == created;
    synchronized (this) {
      createRevision = created;
      writtenRevision = entered.revision();
      mayBeHeld = !isNew && isFirst;
    }
    if (first.isDone()) {
      release(); // a waiter that left meanwhile had no entry to delete yet
    } else if (isFirst) {
      succeed(entered.revision());
    } else if (isNew) {
      new Waiting().begin(newest.get(1).key(), entered.revision() + 1);
    } else {
      readQueue();
    }
  }

  private static List<VersionedKeyValue> keyValues(TxnOpResult result) {
    return ((TxnOpResult.Range) result).keyValues();
  }

  private static VersionedKeyValue onlyKey(TxnOpResult result) {
    return keyValues(result).get(0);
  }

  /** The result of one read of the queue. */
  private record QueuePosition(
      long revision, boolean isAlive, boolean isLastWriter, @Nullable ByteArray predecessor) {}

  private void readQueue() {
    if (!first.isDone()) {
      failOnError(keys.read(queue.range(), this::findPosition).thenAccept(this::actOn));
    }
  }

  private QueuePosition findPosition(KeyView view) {
    long created;
    long written;
    synchronized (this) {
      created = createRevision;
      written = writtenRevision;
    }
    VersionedKeyValue own = view.get(key, view.revision());
    VersionedKeyValue before = queue.before(view, created);
    return new QueuePosition(
        view.revision(),
        own != null && own.createRevision() == created,
        own != null && own.modRevision() == written,
        before == null ? null : before.key());
  }

  private void actOn(QueuePosition position) {
    ByteArray predecessor = position.predecessor();
    if (!position.isAlive()) {
      expire();
    } else if (predecessor != null) {
      new Waiting().begin(predecessor, position.revision() + 1);
    } else if (position.isLastWriter()) {
      succeed(position.revision());
    } else {
      writeAgain();
    }
  }

  /**
   * Rewrites the head entry, so that this call keeps it whatever happens to the call that wrote it
   * last.
   */
  private void writeAgain() {
    failOnError(
        keys.transact(GuardedTransactions.again(key, createRevision(), leaseId))
            .thenAccept(this::writtenAgain));
  }

  private void writtenAgain(Outcome.Transacted written) {
    if (!written.result().succeeded()) {
      expire();
      return;
    }
    synchronized (this) {
      writtenRevision = written.revision();
      mayBeHeld = true;
    }
    succeed(written.revision());
  }

  /** Waits until one of two keys is deleted, and then reads the queue once. */
  private final class Waiting implements KeyAccess.Watcher {
    private KeyAccess.@Nullable Watching watching;
    private boolean over;

    void begin(ByteArray predecessorKey, long fromRevision) {
      synchronized (LockWaiter.this) {
        waiting = this;
      }
      List<KeyBounds> both = List.of(KeyBounds.single(predecessorKey), KeyBounds.single(key));
      KeyAccess.Watching begun = keys.watch(both, fromRevision, this);
      boolean late;
      synchronized (LockWaiter.this) {
        watching = begun;
        late = over || first.isDone();
      }
      if (late) {
        close();
      }
    }

    @Override
    public void changed(long revision, List<KeyEvent> events) {
      if (events.stream().anyMatch(KeyEvent.Deleted.class::isInstance)) {
        wake();
      }
    }

    @Override
    public void ended(Status why) {
      if (why.getCode() == Status.Code.OUT_OF_RANGE) {
        wake(); // history was compacted: read the current state instead
      } else if (end()) {
        fail(why.asRuntimeException());
      }
    }

    private void wake() {
      if (end()) {
        readQueue();
      }
    }

    /** Returns true to the first caller alone. */
    private boolean end() {
      synchronized (LockWaiter.this) {
        if (over) {
          return false;
        }
        over = true;
      }
      close();
      return true;
    }

    private void close() {
      KeyAccess.Watching current;
      synchronized (LockWaiter.this) {
        over = true;
        current = watching;
      }
      if (current != null) {
        current.close();
      }
    }
  }

  private void stopWaiting() {
    Waiting current;
    synchronized (this) {
      current = waiting;
    }
    if (current != null) {
      current.close();
    }
  }

  private void succeed(long revision) {
    QueueHead head = new QueueHead(key, createRevision(), revision);
    if (!first.complete(head)) {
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

  private synchronized long createRevision() {
    return createRevision;
  }

  /** Ensures that a failed step ends the wait. */
  private void failOnError(CompletableFuture<Void> step) {
    CompletableFuture<Void> unused =
        step.whenComplete(
            (nothing, failure) -> {
              if (failure != null) {
                fail(PendingCall.cause(failure));
              }
            });
  }
}

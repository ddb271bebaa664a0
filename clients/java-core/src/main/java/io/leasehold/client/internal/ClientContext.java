package io.leasehold.client.internal;

import io.leasehold.client.Bytes;
import io.leasehold.client.GrantedLease;
import io.leasehold.client.KeyRange;
import io.leasehold.client.KeyValue;
import io.leasehold.client.Leases;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import io.leasehold.client.Watch;
import io.leasehold.client.Watcher;
import io.leasehold.client.internal.keepalive.KeptLeases;
import io.leasehold.client.internal.lock.HoldChecker;
import io.leasehold.client.internal.lock.LockProtocol;
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.client.internal.time.MonotonicClock;
import io.leasehold.client.internal.time.TimeOfDay;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/**
 * Provides the client services that locks, elections and registrations use. Any thread.
 *
 * <p>Futures of the direct methods complete on the thread that received the response, so their
 * callbacks must not block. All other futures complete on {@link #callbacks}.
 */
public interface ClientContext {
  /** Runs timers and events on a single thread; tasks must not block. */
  interface Owner extends Executor {
    /** Runs a task at an instant, unless the client is closed before; the result cancels it. */
    Future<?> executeAt(long nanos, Runnable task);

    /** Runs the submitted tasks, but no timers, and drops later ones. */
    void close();
  }

  /** Runs the callbacks of users, and other tasks that may block. */
  interface Workers extends Executor {
    Executor leaseEvents();

    Executor waiting();

    void close();
  }

  /** Leases, with direct futures. */
  interface DirectLeases extends Leases {
    CompletableFuture<GrantedLease> granted(Duration ttl);

    CompletableFuture<Void> revoked(long id);
  }

  /** Keys, with direct futures. */
  interface DirectKeys extends KeyValue {
    CompletableFuture<Found> found(Read read);

    CompletableFuture<TxnResult> committed(Txn txn);
  }

  /** Creates watches whose listeners run on a given executor. */
  interface DirectWatch extends Watch {
    /**
     * {@code history} is the value of {@link Histories#moves} before the revision was requested.
     */
    Watcher watch(
        KeyRange range, long history, long fromRevision, WatchObserver observer, Executor executor);
  }

  /** Reports when the client moves to another history, as after a restore of its cluster. */
  interface Histories {
    /**
     * Returns the number of moves so far, which identifies the current history. If it is the same
     * before a request and after its response, the response is of that history.
     */
    long moves();

    /**
     * Adds a listener that runs on the owner thread, before that thread handles any response of the
     * new history.
     */
    void addListener(Runnable listener);

    void removeListener(Runnable listener);
  }

  MonotonicClock clock();

  Owner owner();

  JitterSource jitter();

  /** Runs a task on the owner thread after a time; the result cancels it. */
  default Future<?> after(long nanos, Runnable task) {
    return owner().executeAt(clock().nanoTime() + nanos, task);
  }

  /** Returns whether a future completes within a time; a direct future. */
  default CompletableFuture<Boolean> within(long nanos, CompletableFuture<?> end) {
    CompletableFuture<Boolean> isInTime = end.handle((result, failure) -> true);
    if (nanos <= 0) {
      isInTime.complete(false);
    } else if (!isInTime.isDone()) {
      Future<?> timer = after(nanos, () -> isInTime.complete(false));
      var unused = isInTime.thenRun(() -> timer.cancel(false));
    }
    return isInTime;
  }

  /** Returns the executor for users' other listeners and for future callbacks. */
  Executor callbacks();

  /** Returns the executor for users' lease listeners, which never queue behind other callbacks. */
  Executor leaseEvents();

  /** Returns a future with the result of a direct one, completed on the lease event executor. */
  default <A> CompletableFuture<A> told(CompletableFuture<A> direct) {
    return CallFutures.on(leaseEvents(), direct);
  }

  /** Returns the executor for the client's own long waits, with one thread per task. */
  Executor waiting();

  KeptLeases kept();

  /** Returns the client's name, or an empty text. */
  String name();

  TimeOfDay wallClock();

  /** Returns the sessions that end with the client. */
  OpenSessions sessions();

  /** Returns whether the client was closed, or is being closed. */
  boolean isClosed();

  /** Returns the instance for the cluster that owns a key: this one, unless there are several. */
  default ClientContext at(Bytes key) {
    return this;
  }

  DirectLeases leases();

  DirectKeys keys();

  DirectWatch watches();

  LockProtocol.Service locks();

  HoldChecker holdChecker();

  /** Returns how many attempts to write had no response, and so may take effect later. */
  long writesInDoubt();

  LockTimes lockTimes();

  Histories histories();

  RevokedLeases revokedLeases();

  /** Returns the keys in the client's namespace that are attached to a lease; a direct future. */
  CompletableFuture<List<Bytes>> attachedKeys(long leaseId);
}

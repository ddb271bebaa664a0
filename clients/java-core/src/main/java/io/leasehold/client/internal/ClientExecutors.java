package io.leasehold.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Lists the executors of a client whose tasks may block.
 *
 * @param callbacks runs users' listeners, other than those of leases, and the callbacks of futures
 * @param leaseEvents runs users' lease listeners, which never queue behind other callbacks
 * @param waiting runs the client's own long waits, with one thread per task
 * @param lockResults completes the futures of locks
 */
public record ClientExecutors(
    Executor callbacks,
    Executor leaseEvents,
    Executor waiting,
    Executor lockResults,
    ClientThreads threads) {
  /** Returns a future with the result of a direct one, completed on {@link #leaseEvents}. */
  public <A> CompletableFuture<A> asLeaseEvent(CompletableFuture<A> direct) {
    return CallFutures.on(leaseEvents, direct);
  }
}

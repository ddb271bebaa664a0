package io.leasehold.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs work under locks, and finds or replaces their holders. {@link LeaseClient} implements it.
 */
public interface LockOperations {
  /**
   * Waits indefinitely for a lock, runs the work on this thread, and releases the lock. The TTL is
   * 10 seconds. See {@link #withLock(String, LockOptions, HeldTask)} for details.
   *
   * @throws LeaseLostException if the work was interrupted because the lock was at risk or lost
   */
  default <E extends Exception> void withLock(String name, HeldTask<E> work)
      throws E, InterruptedException {
    withLock(name, LockOptions.defaults(), work);
  }

  /**
   * Waits for a lock, runs the work on this thread, and releases the lock. The client renews the
   * lock while the work runs. The lock is fair and not reentrant: pass the {@link Hold} to nested
   * code instead of locking again.
   *
   * <p>If renewals fail, the thread is interrupted a third of the TTL before another client can get
   * the lock. An interrupt does not stop child processes or other threads: stop them and wait for
   * them before the work returns.
   *
   * @throws NotAcquiredException if other clients held the lock for the whole {@link
   *     LockOptions#maxWait(Duration)}
   * @throws UnavailableException if the cluster did not respond within that time
   * @throws LeaseLostException if the lock was at risk or lost while the work ran, regardless of
   *     what the work returned or threw
   * @throws IllegalStateException if this thread already runs work under the same lock, and would
   *     wait for itself indefinitely
   */
  default <E extends Exception> void withLock(String name, LockOptions options, HeldTask<E> work)
      throws E, InterruptedException {
    callWithLock(
        name,
        options,
        hold -> {
          work.run(hold);
          return true;
        });
  }

  /**
   * Runs work under a lock like {@link #withLock(String, HeldTask)}, and returns the work's result.
   */
  @CanIgnoreReturnValue
  default <T, E extends Exception> T callWithLock(String name, HeldCall<T, E> work)
      throws E, InterruptedException {
    return callWithLock(name, LockOptions.defaults(), work);
  }

  /**
   * Runs work under a lock like {@link #withLock(String, LockOptions, HeldTask)}, and returns the
   * work's result.
   */
  @CanIgnoreReturnValue
  <T, E extends Exception> T callWithLock(String name, LockOptions options, HeldCall<T, E> work)
      throws E, InterruptedException;

  /**
   * Runs work under several locks, with a TTL of 10 seconds and no limit on the wait. See {@link
   * #withLocks(Collection, LockOptions, HoldsTask)} for details.
   */
  default <E extends Exception> void withLocks(Collection<String> names, HoldsTask<E> work)
      throws E, InterruptedException {
    withLocks(names, LockOptions.defaults(), work);
  }

  /**
   * Runs work like {@link #withLock(String, LockOptions, HeldTask)}, under several locks at once.
   * All clients take the names in the order of their UTF-8 bytes, so two such calls cannot
   * deadlock. A repeated name counts once.
   *
   * <p>The maximum wait applies to all locks together, and a call that fails releases the locks
   * that it has. If a lock is lost before the work starts, the call releases the others and begins
   * again. The work is interrupted when any lock is at risk.
   *
   * @throws IllegalArgumentException if there is no name, or there are more than 256
   */
  default <E extends Exception> void withLocks(
      Collection<String> names, LockOptions options, HoldsTask<E> work)
      throws E, InterruptedException {
    callWithLocks(
        names,
        options,
        holds -> {
          work.run(holds);
          return true;
        });
  }

  /** Runs work like {@link #withLocks(Collection, HoldsTask)}, and returns the work's result. */
  default <T, E extends Exception> T callWithLocks(Collection<String> names, HoldsCall<T, E> work)
      throws E, InterruptedException {
    return callWithLocks(names, LockOptions.defaults(), work);
  }

  /**
   * Runs work like {@link #withLocks(Collection, LockOptions, HoldsTask)}, and returns the work's
   * result.
   */
  <T, E extends Exception> T callWithLocks(
      Collection<String> names, LockOptions options, HoldsCall<T, E> work)
      throws E, InterruptedException;

  /**
   * Runs asynchronous work under a lock, with a TTL of 10 seconds and no limit on the wait. See
   * {@link #withLockAsync(String, LockOptions, Function)} for details.
   */
  default <T> CompletableFuture<T> withLockAsync(
      String name, Function<Hold, ? extends CompletionStage<T>> work) {
    return withLockAsync(name, LockOptions.defaults(), work);
  }

  /**
   * Waits for a lock without blocking, starts the work on a client thread, and releases the lock
   * when the work's stage completes. Use it for coroutines and reactive code. There is no thread to
   * interrupt, so the work must check {@link Hold#requireHeld} or {@link Hold#atRisk}.
   *
   * <p>If the returned future is cancelled or times out, the client stops waiting for the lock.
   * Work that has already started continues, and keeps the lock until it ends.
   *
   * @return the result of the work, or one of the exceptions of {@link #withLock(String,
   *     LockOptions, HeldTask)}
   */
  <T> CompletableFuture<T> withLockAsync(
      String name, LockOptions options, Function<Hold, ? extends CompletionStage<T>> work);

  /**
   * Acquires a lock on its own lease, and renews it until you close the result. This is the same
   * lock as the {@link Session#lock} of that name. Prefer {@link #withLock}, which also releases
   * the lock and interrupts your work before the lock is lost.
   *
   * @param wait the maximum wait, even if the cluster does not respond. With zero, the lock is
   *     acquired only if it is free now. Until the client's first lock answer, any wait allows the
   *     request timeout for that answer
   * @param ttl how long the lock outlives this process if it dies; rounded up to seconds, and
   *     raised to the cluster's minimum. Unlike Redisson's {@code leaseTime}, it does not limit how
   *     long you hold the lock; {@link Hold#atMost} does
   * @return the hold, or empty on timeout
   * @throws LeaseholdException if the cluster rejects the request, or this client is closed
   */
  Optional<Hold> tryHold(String lock, Duration wait, Duration ttl) throws InterruptedException;

  /**
   * Acquires a lock like {@link #tryHold}, without blocking. The future completes on a client
   * thread, where callbacks may block. Cancelling the future before it completes gives up the lock.
   *
   * @deprecated Use {@link #withLockAsync}. Here, a cancellation that arrives just after the future
   *     completes leaves a hold that is never closed.
   */
  @Deprecated(since = "0.6")
  CompletableFuture<Optional<Hold>> tryHoldAsync(String lock, Duration wait, Duration ttl);

  /**
   * Builds a request that asks a lock's holder to release it, or an election's leader to resign.
   * Nothing is sent until you call {@link HandOver#request}.
   */
  HandOver handOver(String name);

  /**
   * Returns the holder of a lock, with its client's {@link LeaseClient.Builder#name(String)}; empty
   * if the lock is free.
   *
   * @throws LeaseholdException if the holder cannot be read
   */
  Optional<LockHolder> holder(String lock);

  /**
   * Takes a lock from its holder and passes it to the next waiter. The holder notices the loss
   * within moments. Its writes in flight are not cancelled: only the fencing token protects against
   * them.
   *
   * <p>To let the holder finish its current step first, use {@link #handOver}.
   *
   * @return whether there was a holder
   * @throws LeaseholdException if the cluster is unreachable
   */
  boolean breakLock(String lock);
}

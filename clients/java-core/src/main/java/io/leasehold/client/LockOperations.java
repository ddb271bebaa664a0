package io.leasehold.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs work under locks, and finds or replaces their holders. {@link LeaseClient} implements it.
 */
public interface LockOperations extends LockCalls {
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
   * Builds a request that asks a lock's holder to release it, or an election's leader to resign.
   * Nothing is sent until you call {@link HandOver#request}.
   */
  HandOver handOver(String name);

  /**
   * Returns the holder of a lock, with its client's {@link LeaseClient.Builder#name(String)}; empty
   * if the lock is free. Of several readers or permits, it returns the oldest.
   *
   * @throws LeaseholdException if the holder cannot be read
   */
  Optional<LockHolder> holder(String lock);

  /**
   * Lists the locks, elections and semaphores whose names begin with a prefix, with their holders
   * and waiters, sorted by name. The call reads all keys with that prefix at one revision.
   *
   * @param prefix empty for all locks
   * @throws IllegalArgumentException if the client has several clusters, and the prefix covers keys
   *     of more than one
   * @throws LeaseholdException if the keys cannot be read
   */
  List<HeldLock> heldLocks(String prefix);

  /**
   * Takes a lock from its holder and passes it to the next waiter. The holder notices the loss
   * within moments. Its writes in flight are not cancelled: only the fencing token protects against
   * them.
   *
   * <p>To let the holder finish its current step first, use {@link #handOver}.
   *
   * @return whether there was a holder
   * @throws IllegalStateException if the lock waits for a key that may be one of your own
   * @throws LeaseholdException if the cluster is unreachable
   */
  boolean breakLock(String lock);
}

package io.leasehold.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.Collection;

/** Runs work on the calling thread under one or more locks. {@link LeaseClient} implements it. */
public interface LockCalls {
  /**
   * Waits indefinitely for a lock, runs the work on this thread, and releases the lock. See {@link
   * #withLock(String, LockOptions, HeldTask)} for details.
   *
   * @throws LeaseLostException if the work was interrupted because the lock was at risk or lost
   */
  default <E extends Exception> void withLock(String name, HeldTask<E> work)
      throws E, InterruptedException {
    withLock(name, LockOptions.defaults(), work);
  }

  /**
   * Waits for a lock, runs the work on this thread, and releases the lock. The client renews the
   * lock while the work runs. The lock is fair. A lock of {@link LeaseClient} is not reentrant:
   * pass the {@link Hold} to nested code instead of locking again.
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
   *     wait for itself indefinitely; or if it is in a transaction, see {@link
   *     LockOptions#guardsDatabase}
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
   *
   * @throws IllegalStateException if the result is a pending future or a publisher, whose work
   *     would run without the lock. Use {@link LeaseClient#withLockAsync} for those
   */
  @CanIgnoreReturnValue
  <T, E extends Exception> T callWithLock(String name, LockOptions options, HeldCall<T, E> work)
      throws E, InterruptedException;

  /**
   * Runs work under several locks, without a limit on the wait. See {@link #withLocks(Collection,
   * LockOptions, HoldsTask)} for details.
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
}

package io.leasehold.client;

/**
 * Defines work without a result that runs under several locks.
 *
 * @param <E> the checked exception that it may throw
 */
@FunctionalInterface
public interface HoldsTask<E extends Exception> {
  /**
   * Does the work. Call {@link Holds#requireHeld} before each step, and end when the thread is
   * interrupted.
   */
  void run(Holds holds) throws E, InterruptedException;
}

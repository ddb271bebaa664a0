package io.leasehold.client;

/**
 * Defines work with a result that runs under a lock.
 *
 * @param <T> the result
 * @param <E> the checked exception that it may throw
 */
@FunctionalInterface
public interface HeldCall<T, E extends Exception> {

  /**
   * Does the work. Call {@link Hold#requireHeld} before each step that must not be done twice, and
   * end when the thread is interrupted.
   */
  T call(Hold hold) throws E, InterruptedException;
}

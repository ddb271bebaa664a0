package io.leasehold.client;

/**
 * Defines work without a result that runs under a lock or leadership.
 *
 * @param <E> the checked exception that it may throw
 */
@FunctionalInterface
public interface HeldTask<E extends Exception> {

  /**
   * Does the work. Call {@link Hold#requireHeld} before each step that must not be done twice, and
   * end when the thread is interrupted.
   */
  void run(Hold hold) throws E, InterruptedException;
}

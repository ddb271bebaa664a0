package io.leasehold.client;

/**
 * Defines work that runs under a lock, permit or leadership, and can check that it is still held.
 *
 * @param <T> the result
 */
@FunctionalInterface
public interface HeldWork<T> {
  /**
   * Does the work. Call {@link Hold#requireHeld} before each step that must not be done twice, and
   * end when the thread is interrupted.
   */
  T run(Hold hold) throws Exception;
}

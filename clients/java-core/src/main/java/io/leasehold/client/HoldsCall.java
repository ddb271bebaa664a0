package io.leasehold.client;

/**
 * Defines work with a result that runs under several locks.
 *
 * @param <T> the result
 * @param <E> the checked exception that it may throw
 */
@FunctionalInterface
public interface HoldsCall<T, E extends Exception> {
  /** Does the work, as {@link HoldsTask#run} does. */
  T call(Holds holds) throws E, InterruptedException;
}

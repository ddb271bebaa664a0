package io.leasehold.spring.boot;

import io.leasehold.client.HeldWork;

/** Fences the transactions of some work. It keeps Spring's transaction classes optional. */
interface Fencing {
  /**
   * Ensures that this thread may wait for a lock that it does not hold yet.
   *
   * @throws IllegalStateException if a transaction is open
   */
  void requireNoTransaction();

  /**
   * Returns the work with its transactions fenced.
   *
   * @param outcomes receives how the work's transactions end
   */
  <T> HeldWork<T> around(HeldWork<T> work, LockedMethod method, TransactionOutcomes outcomes);
}

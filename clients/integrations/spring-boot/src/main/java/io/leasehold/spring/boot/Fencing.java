package io.leasehold.spring.boot;

import io.leasehold.client.HeldWork;

/** Fences the transactions of some work. It keeps Spring's transaction classes optional. */
interface Fencing {
  /**
   * Returns the work with its transactions fenced. Call it on the work's thread, before the wait
   * for the lock.
   *
   * @throws IllegalStateException if a transaction is open already
   */
  <T> HeldWork<T> around(HeldWork<T> work);
}

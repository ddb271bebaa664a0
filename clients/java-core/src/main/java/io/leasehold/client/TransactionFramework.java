package io.leasehold.client;

import java.sql.Connection;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/**
 * Connects locks to a framework that binds transactions to threads. The client finds one
 * implementation with {@link java.util.ServiceLoader}, and the Spring Boot starter provides it.
 *
 * <p>Each method runs on the thread that takes the lock or does the work. Permits, and locks that
 * {@linkplain LockOptions#guardsDatabase guard no database}, are not reported.
 */
public interface TransactionFramework {
  /** Decides whether the transactions that begin under one lock may commit. */
  @FunctionalInterface
  interface CommitCheck {
    /**
     * Returns what a transaction that begins now must run before its commit, and which throws
     * {@link LeaseLostException} after a risk. It is empty, and stays so, once the thread goes on
     * without the lock.
     */
    Optional<Runnable> begin();
  }

  /** Returns whether this thread is in a transaction that can still write. */
  boolean isWriting();

  /** Reports that this thread has a new lock, so that data which it has cached may be stale. */
  void lockAcquired(BooleanSupplier isHeld);

  /**
   * Reports that this thread has a lock without guarded work, as from {@link LeaseClient#tryHold}.
   */
  void addCheck(CommitCheck check);

  /** Runs work under a lock. A transaction that the work begins must pass the check to commit. */
  <T> T runUnderLock(CommitCheck check, Callable<T> work) throws Exception;

  /**
   * Runs the work of {@link Hold#transaction(DataSource, TransactionTask)}. The framework's
   * statements for that data source must use the connection, or fail.
   */
  <T> T runOnConnection(DataSource source, Connection connection, Callable<T> work)
      throws Exception;
}

package io.leasehold.client;

import java.sql.Connection;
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
  /** Decides whether the transactions of one piece of work may commit. */
  interface CommitCheck {
    /** Returns whether the work has released its own lock, and so continues without it. */
    boolean isReleased();

    /** Throws {@link LeaseLostException} if the lock has been at risk since the work began. */
    void requireCommittable();
  }

  /** Returns whether this thread is in a transaction that can still write. */
  boolean isWriting();

  /** Reports that this thread has a new lock, so that data which it has cached may be stale. */
  void lockAcquired(BooleanSupplier isHeld);

  /** Runs work under a lock. A transaction that the work begins must pass the check to commit. */
  <T> T runUnderLock(CommitCheck check, Callable<T> work) throws Exception;

  /**
   * Runs the work of {@link Hold#transaction(DataSource, TransactionTask)}. The framework's
   * statements for that data source must use the connection, or fail.
   */
  <T> T runOnConnection(DataSource source, Connection connection, Callable<T> work)
      throws Exception;
}

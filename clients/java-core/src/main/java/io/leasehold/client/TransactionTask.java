package io.leasehold.client;

import java.sql.SQLException;

/**
 * Defines the work of a fenced transaction that has no result.
 *
 * @param <T> what runs statements, such as a JDBC connection
 * @param <E> a further checked exception that it may throw
 */
@FunctionalInterface
public interface TransactionTask<T, E extends Exception> {
  /** Does the work. Return to commit, or throw to roll back. */
  void run(T transaction) throws SQLException, E;
}

package io.leasehold.client;

import java.sql.SQLException;

/**
 * Defines the work of a fenced transaction that has a result.
 *
 * @param <T> what runs statements, such as a JDBC connection
 * @param <R> the result
 * @param <E> a further checked exception that it may throw
 */
@FunctionalInterface
public interface TransactionWork<T, R, E extends Exception> {
  /** Does the work. Return to commit, or throw to roll back. */
  R run(T transaction) throws SQLException, E;
}

package io.leasehold.client.internal.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs transactions and statements through a database library, with the functions of an adapter.
 *
 * @param <T> the library's object that runs statements
 */
public interface SqlLibrary<T> {
  /** Runs the work in a new transaction. Commits if the work returns, and otherwise rolls back. */
  void inTransaction(Consumer<T> work) throws SQLException;

  /** Runs one statement, and returns its rows. */
  List<? extends List<?>> query(T transaction, String sql) throws SQLException;
}

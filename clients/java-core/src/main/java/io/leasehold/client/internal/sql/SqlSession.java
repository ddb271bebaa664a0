package io.leasehold.client.internal.sql;

import java.sql.SQLException;

/** Runs the fence's statements on the connection of one transaction. One thread. */
public interface SqlSession {
  /** Returns the first value of a statement's result; empty if it has none. */
  String execute(String sql) throws SQLException;

  /** Returns the database's name and version, such as "MySQL 8.4.2". */
  String product() throws SQLException;

  /** Throws an {@link IllegalArgumentException} unless the statements share a transaction. */
  void requireTransaction(Dialect dialect) throws SQLException;

  /** Ends the connection, so that its pool cannot reuse it. Never throws. */
  void discard();

  /** Returns whether a failure, or the driver's exception inside it, has a SQL state. */
  static boolean hasState(Throwable failure, String state) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SQLException sql && state.equals(sql.getSQLState())) {
        return true;
      }
    }
    return false;
  }
}

package io.leasehold.client.internal.sql;

import java.sql.SQLException;

/** Issues the statements of one fence for one kind of database. One thread. */
public interface Dialect {
  /** Chooses the dialect for a session's database, or refuses the database. */
  static Dialect of(SqlSession session, boolean allowsUnfenced) throws SQLException {
    String product = session.product();
    if (product.startsWith("PostgreSQL")) {
      return new PostgresDialect(session);
    }
    boolean isMariaDb = product.contains("MariaDB");
    if (isMariaDb || isMySql(product)) {
      return new MySqlDialect(session, isMariaDb);
    }
    String need = "PostgreSQL, MariaDB or MySQL 8, not " + product;
    Fence.require(product.startsWith("H2") || product.startsWith("SQLite"), need);
    Fence.require(
        allowsUnfenced,
        need
            + ". To run tests on it without a fence, set allowUnfencedDatabases(true) on the client's builder,"
            + " leasehold.allow-unfenced-databases in Spring, or LEASE_CLIENT_ALLOW_UNFENCED_DATABASES=true");
    return new UnfencedDialect();
  }

  /** Some servers report a version of MySQL, but lock and time out differently. */
  private static boolean isMySql(String product) {
    return product.matches("MySQL ([89]|\\d\\d+)\\..*")
        && !product.matches("(?i).*(TiDB|Vitess|OceanBase).*");
  }

  /** Returns the SQL expression for bytes that are given in hexadecimal. */
  default String literal(String hex) {
    return "x'" + hex + "'";
  }

  /**
   * Runs for all locks of a transaction before the first {@link #raise}, and may already lock their
   * rows.
   */
  default void prepare(String name, long idleSeconds) throws SQLException {}

  /**
   * Limits the transaction's idle time, locks the lock's row, and stores the token unless the row
   * has a larger one. In that case, and after an exception, the row is not left locked.
   *
   * @param name the lock's name as a {@link #literal}
   * @return the row as this transaction leaves it
   */
  FenceRow raise(String name, long token, long idleSeconds) throws SQLException;

  /** Sets a marker that ends with the current transaction. */
  void mark() throws SQLException;

  /** Returns whether the transaction that was marked is still open and can commit. */
  boolean isMarked() throws SQLException;

  /** Makes the server refuse writes, since a driver may take read-only as a mere hint. */
  void beginReadOnly() throws SQLException;

  /** Returns the server's host and port, for messages. */
  String server() throws SQLException;

  /** Returns how an operator ends the session that blocks a fence, and the query that finds it. */
  String blockerAdvice();

  /** Returns whether {@link #restore} is known to take the idle limit from an open transaction. */
  default boolean isTooEarlyToRestore() {
    return false;
  }

  /**
   * Restores the settings that would outlast the transaction, or else discards the connection;
   * idempotent.
   */
  default void restore() {}
}

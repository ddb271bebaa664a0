package io.leasehold.client.internal.sql;

import io.leasehold.client.internal.EnclosingTransactions;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the fence's statements through a database library. */
record AdaptedSession<T>(SqlLibrary<T> library, T transaction) implements SqlSession {
  private static final Logger LOG = LoggerFactory.getLogger(AdaptedSession.class);

  @Override
  public String execute(String sql) throws SQLException {
    List<? extends List<?>> rows = library.query(transaction, sql);
    return rows.isEmpty() ? "" : Objects.toString(rows.get(0).get(0), "");
  }

  @Override
  public String product() throws SQLException {
    String version;
    try {
      version = execute("SELECT version()");
    } catch (SQLException | RuntimeException failure) {
      for (String sql :
          List.of("SELECT 'H2 ' || H2VERSION()", "SELECT 'SQLite ' || sqlite_version()")) {
        try {
          return execute(sql);
        } catch (SQLException | RuntimeException e) {
          failure.addSuppressed(e);
        }
      }
      throw failure;
    }
    Fence.require(!version.isEmpty(), "the rows of a query, but the adapter returned none");
    if (version.contains(" using H2 ")) {
      // H2 imitates this function in its PostgreSQL mode.
      return "H2";
    }
    return Character.isDigit(version.charAt(0)) ? "MySQL " + version : version;
  }

  @Override
  public void requireTransaction(Dialect dialect) throws SQLException {
    if (dialect instanceof PostgresDialect postgres && postgres.hasUsedTables()) {
      throw EnclosingTransactions.refusal("the adapter's transaction has already used a table");
    }
    dialect.mark();
    Fence.require(
        dialect.isMarked(), "a transaction, but the adapter's queries run in auto-commit mode");
  }

  /** Only MariaDB and MySQL have settings to restore, so only their connections are discarded. */
  @Override
  public void discard() {
    try {
      execute("KILL CONNECTION_ID()");
    } catch (SQLException | RuntimeException expected) {
      LOG.debug("discarded a connection: {}", expected.toString());
    }
  }
}

package io.leasehold.client.internal.sql;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the fence's statements on a JDBC connection. */
public record JdbcSession(Connection connection) implements SqlSession {
  private static final Logger LOG = LoggerFactory.getLogger(JdbcSession.class);

  @Override
  public String execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
      return rows != null && rows.next() ? Objects.toString(rows.getString(1), "") : "";
    }
  }

  @Override
  public String product() throws SQLException {
    DatabaseMetaData database = connection.getMetaData();
    return database.getDatabaseProductName() + " " + database.getDatabaseProductVersion();
  }

  @Override
  public void requireTransaction(Dialect dialect) throws SQLException {
    Fence.require(
        !connection.getAutoCommit(), "a transaction, but the connection is in auto-commit mode");
  }

  @Override
  public void discard() {
    try {
      if (!connection.isClosed()) {
        connection.abort(Runnable::run);
        // A pool may not notice an abort. It evicts a connection on which a statement fails.
        execute("SELECT 1");
      }
    } catch (SQLException | RuntimeException expected) {
      LOG.debug("discarded a connection: {}", expected.toString());
    }
  }
}

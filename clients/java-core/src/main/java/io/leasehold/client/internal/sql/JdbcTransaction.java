package io.leasehold.client.internal.sql;

import io.leasehold.client.TransactionWork;
import io.leasehold.client.internal.EnclosingTransactions;
import io.leasehold.client.internal.lock.WorkScope;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a fenced transaction on a connection of a data source, and returns the connection unchanged.
 * One thread.
 */
public final class JdbcTransaction {
  private static final Logger LOG = LoggerFactory.getLogger(JdbcTransaction.class);
  private static final String ACTIVE_TRANSACTION = "25001";

  private final Connection connection;
  private final JdbcSession session;
  private final Fence fence;

  private boolean restoresAutoCommit;

  private JdbcTransaction(Connection connection, Fence fence) {
    this.connection = connection;
    this.session = new JdbcSession(connection);
    this.fence = fence;
  }

  /** Returns the work's result once it is committed. */
  public static <R> R run(DataSource source, Fence fence, TransactionWork<Connection, R, ?> work)
      throws Exception {
    JdbcTransaction transaction = new JdbcTransaction(source.getConnection(), fence);
    try {
      transaction.begin();
      return transaction.complete(
          tx -> EnclosingTransactions.framework().runOnConnection(source, tx, () -> work.run(tx)));
    } finally {
      WorkScope.runShielded(transaction::returnConnection);
    }
  }

  private void begin() throws SQLException {
    if (connection.getAutoCommit()) {
      connection.setAutoCommit(false);
      restoresAutoCommit = true;
    } else if (isInTransaction()) {
      throw EnclosingTransactions.refusal("the data source returned a connection that is in one");
    }
  }

  /** Asks the database, because many pools turn auto-commit off for all their connections. */
  private boolean isInTransaction() throws SQLException {
    Dialect dialect = fence.dialectOf(session);
    if (dialect instanceof PostgresDialect postgres) {
      return postgres.hasUsedTables();
    }
    if (dialect instanceof MySqlDialect) {
      try {
        // Changes nothing, but is refused within a transaction.
        session.execute("SET TRANSACTION READ " + (connection.isReadOnly() ? "ONLY" : "WRITE"));
      } catch (SQLException e) {
        if (SqlSession.hasState(e, ACTIVE_TRANSACTION)) {
          return true;
        }
        throw e;
      }
    }
    return false;
  }

  private <R> R complete(TransactionWork<Connection, R, ?> work) throws Exception {
    try {
      fence.raise(session);
      fence.requireNoRisk();
      R result = WorkConnection.run(connection, work);
      fence.requireCommittable();
      return WorkScope.shield(
          () -> {
            connection.commit();
            return result;
          });
    } catch (Throwable failure) {
      WorkScope.runShielded(() -> rollBack(failure));
      throw failure;
    }
  }

  private void rollBack(Throwable cause) {
    try {
      connection.rollback();
    } catch (SQLException | RuntimeException e) {
      cause.addSuppressed(e);
      // Turning auto-commit on would commit the work.
      restoresAutoCommit = false;
      session.discard();
    }
  }

  /** Never throws, or the caller would repeat a transaction that is committed. */
  private void returnConnection() {
    try (connection) {
      fence.restore();
      restoreAutoCommit();
    } catch (SQLException | RuntimeException e) {
      LOG.warn("cannot return the connection of a fenced transaction: {}", e.toString());
    }
  }

  private void restoreAutoCommit() throws SQLException {
    try {
      if (restoresAutoCommit) {
        connection.setAutoCommit(true);
      }
    } catch (SQLException | RuntimeException e) {
      session.discard();
      throw e;
    }
  }
}

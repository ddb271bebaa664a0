package io.leasehold.spring.boot;

import io.leasehold.client.SqlFence;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Raises, checks and closes the fences of one transaction. It has none if the call fences another
 * manager. The transaction's thread.
 */
final class OpenTransaction implements TransactionSynchronization {
  private final AbstractPlatformTransactionManager manager;
  private final DefaultTransactionStatus status;
  private final List<FenceRequest> fences;
  private final Deque<SqlFence> raised = new ArrayDeque<>();
  private OrmSession session = OrmSession.NONE;

  OpenTransaction(
      AbstractPlatformTransactionManager manager,
      DefaultTransactionStatus status,
      List<FenceRequest> fences) {
    this.manager = manager;
    this.status = status;
    this.fences = fences;
  }

  boolean has(TransactionExecution execution) {
    return status.equals(execution);
  }

  boolean lacks(FenceRequest fence) {
    return fence.appliesTo(manager) && fences.stream().noneMatch(fence::hasSameLockAs);
  }

  boolean locksFenceRows() {
    return !raised.isEmpty();
  }

  /** Without a fence, read-only may be a mere hint. */
  boolean canWrite() {
    return !status.isReadOnly() || fences.isEmpty();
  }

  /**
   * Raises the fences. After an exception, the caller rolls back.
   *
   * @param mayBeStale whether a former holder can have changed the entities that are cached
   */
  void raise(boolean mayBeStale) {
    if (fences.isEmpty()) {
      return;
    }
    if (!(status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc)
        || !jdbc.hasConnectionHolder()) {
      throw new IllegalStateException(
          "cannot fence a transaction without a JDBC connection: " + manager);
    }
    Connection connection = jdbc.getConnectionHolder().getConnection();
    try {
      if (status.isReadOnly()) {
        forbidWrites(connection);
        return;
      }
      session = OrmSession.of(manager);
      TransactionSynchronizationManager.registerSynchronization(this);
      for (FenceRequest fence : fences) {
        raised.push(fence.raise(connection));
      }
    } catch (SQLException e) {
      throw "40001".equals(e.getSQLState())
          ? new ConcurrencyFailureException(
              "the snapshot is older than the fence; repeat the transaction", e)
          : new CannotCreateTransactionException("cannot raise the fence: " + e.getMessage(), e);
    }
    if (mayBeStale) {
      session.refreshEntities();
    }
  }

  /** A driver may take read-only as a mere hint, and MariaDB's does. */
  private static void forbidWrites(Connection connection) throws SQLException {
    String product = connection.getMetaData().getDatabaseProductName();
    if (product.equals("H2") || product.equals("SQLite")) {
      // They have no such statement, and the preceding fence has accepted them only for tests.
      return;
    }
    // On MariaDB, SET would also apply to the next transaction if this one stays empty.
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          (product.equals("PostgreSQL") ? "SET" : "START") + " TRANSACTION READ ONLY");
    }
  }

  /** Vetoes the commit if a lock was at risk, or if the work has ended the transaction itself. */
  void requireCommittable() {
    try {
      if (session.flushesAtCommit()) {
        // These writes may take long, so the check must follow them.
        status.flush();
      }
      for (SqlFence fence : raised) {
        fence.requireCommittable();
      }
    } catch (SQLException e) {
      // After a TransactionException, the manager would not roll back.
      throw new UncategorizedSQLException("checking the fence before the commit", null, e);
    } finally {
      beforeEnd();
    }
  }

  /** Restores the connection's settings if the commit or rollback will return it to its pool. */
  void beforeEnd() {
    if (!session.keepsConnection()) {
      closeFences();
    }
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  /** Other callbacks may begin a new transaction from here on. */
  @Override
  public void afterCommit() {
    fences.forEach(fence -> fence.markCommittedIn(manager));
    closeFences();
  }

  @Override
  public void afterCompletion(int outcome) {
    closeFences();
  }

  private void closeFences() {
    while (!raised.isEmpty()) {
      raised.pop().close();
    }
  }
}

package io.leasehold.spring.boot;

import io.leasehold.client.HeldWork;
import io.leasehold.client.Hold;
import io.leasehold.client.SqlFence;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Raises the fences of a thread's {@link Locked} methods when it begins a transaction, in any
 * manager of the application.
 */
final class TransactionFences implements Fencing, BeanPostProcessor, PriorityOrdered {
  private static final ThreadLocal<@Nullable Scope> SCOPES = new ThreadLocal<>();

  /** Tracks one call of a fenced method, and its open transaction. */
  private static final class Scope implements TransactionSynchronization {
    /** Those of outer methods first. */
    final List<Hold> holds = new ArrayList<>();

    final Set<Listener> raisedIn = new HashSet<>();
    final Deque<SqlFence> raised = new ArrayDeque<>();

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    /** Other callbacks may begin a new transaction from here on. */
    @Override
    public void afterCommit() {
      while (!raised.isEmpty()) {
        raised.pop().close();
      }
    }

    @Override
    public void afterCompletion(int status) {
      afterCommit();
    }
  }

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof AbstractPlatformTransactionManager manager) {
      manager.addListener(new Listener(manager));
    }
    return bean;
  }

  @Override
  public <T> HeldWork<T> around(HeldWork<T> work) {
    Scope outer = SCOPES.get();
    if (TransactionSynchronizationManager.isActualTransactionActive()
        || (outer != null && !outer.raised.isEmpty())) {
      throw new IllegalStateException(
          "a fenced method cannot be called within a transaction, which would outlast its lock");
    }
    return hold -> {
      Scope scope = new Scope();
      scope.holds.addAll(outer == null ? List.of() : outer.holds);
      scope.holds.add(hold);
      SCOPES.set(scope);
      try {
        return work.run(hold);
      } finally {
        SCOPES.set(outer);
      }
    };
  }

  private record Listener(AbstractPlatformTransactionManager manager)
      implements TransactionExecutionListener {
    @Override
    public void beforeBegin(TransactionExecution transaction) {
      Scope scope = SCOPES.get();
      if (scope == null || !transaction.isNewTransaction()) {
        return;
      } else if (!scope.raised.isEmpty()) {
        throw new IllegalStateException(
            "a new transaction (REQUIRES_NEW) within a fenced one would wait for its fence");
      } else if (transaction.isReadOnly() && !scope.raisedIn.contains(this)) {
        // It cannot write the fence, so an empty transaction does that before it reads.
        new TransactionTemplate(manager).executeWithoutResult(status -> {});
      }
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
      Scope scope = SCOPES.get();
      if (scope == null || failure != null || !transaction.isNewTransaction()) {
        return;
      }
      DefaultTransactionStatus status = (DefaultTransactionStatus) transaction;
      try {
        raise(scope, status);
      } catch (RuntimeException e) {
        rollBack(status, e);
        throw e;
      }
    }

    /** A fence that was rolled back protects no later read. */
    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
      Scope scope = SCOPES.get();
      if (scope != null && failure == null && transaction.isNewTransaction()) {
        scope.raisedIn.add(this);
      }
    }

    private void raise(Scope scope, DefaultTransactionStatus status) {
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
        TransactionSynchronizationManager.registerSynchronization(scope);
        for (Hold hold : scope.holds) {
          scope.raised.push(SqlFence.raise(hold, connection));
        }
      } catch (SQLException e) {
        throw "40001".equals(e.getSQLState())
            ? new ConcurrencyFailureException(
                "the snapshot is older than the fence; repeat the transaction", e)
            : new CannotCreateTransactionException("cannot raise the fence: " + e.getMessage(), e);
      }
    }

    /** A driver may take read-only as a mere hint, and MariaDB's does. */
    private static void forbidWrites(Connection connection) throws SQLException {
      // On MariaDB, SET would also apply to the next transaction if this one stays empty.
      boolean isPostgres = connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
      try (Statement statement = connection.createStatement()) {
        statement.execute((isPostgres ? "SET" : "START") + " TRANSACTION READ ONLY");
      }
    }

    /**
     * After a listener's exception, the manager would leave the transaction open and bound to the
     * thread.
     */
    private void rollBack(DefaultTransactionStatus status, RuntimeException cause) {
      try {
        manager.rollback(status);
      } catch (RuntimeException e) {
        cause.addSuppressed(e);
      }
      // The rollback has resumed an outer scope without a transaction, and the manager will do so
      // again.
      if (TransactionSynchronizationManager.isSynchronizationActive()) {
        TransactionSynchronizationManager.getSynchronizations()
            .forEach(TransactionSynchronization::suspend);
        TransactionSynchronizationManager.clearSynchronization();
      }
    }
  }
}

package io.leasehold.spring.boot;

import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.SqlFence;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** Raises, checks and closes the {@link SqlFence} of one transaction. The transaction's thread. */
final class TransactionFence {
  private record Lock(Bytes key, long token) {}

  private final List<Hold> holds;
  private final @Nullable Duration maxIdle;

  /**
   * The latest fence that the same fenced call has committed in this database; null before the
   * first.
   */
  private final @Nullable SqlFence earlier;

  private final Consumer<TransactionFence> onCommit;

  /** Null in a read-only transaction. */
  private @Nullable SqlFence raised;

  private boolean isClosed;

  /**
   * @param maxIdle null for the TTL
   */
  TransactionFence(
      List<Hold> holds,
      @Nullable Duration maxIdle,
      @Nullable TransactionFence earlier,
      Consumer<TransactionFence> onCommit) {
    this.holds = holds;
    this.maxIdle = maxIdle;
    this.earlier = earlier == null ? null : earlier.raised;
    this.onCommit = onCommit;
  }

  /** Compares the locks, since one lock can have several {@link Hold} objects. */
  static boolean containsAll(List<Hold> holds, List<Hold> others) {
    return locksOf(holds).containsAll(locksOf(others));
  }

  private static Set<Lock> locksOf(List<Hold> holds) {
    return holds.stream()
        .map(hold -> new Lock(hold.key(), hold.fencingToken()))
        .collect(Collectors.toSet());
  }

  boolean covers(List<Hold> others) {
    return containsAll(holds, others);
  }

  boolean hasOnly(List<Hold> others) {
    return locksOf(holds).equals(locksOf(others));
  }

  boolean locksRows() {
    return raised != null && !isClosed;
  }

  void raise(DefaultTransactionStatus status) {
    if (!(status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc)
        || !jdbc.hasConnectionHolder()) {
      throw new IllegalStateException(
          "cannot fence a transaction without a JDBC connection: " + status.getTransaction());
    }
    Connection connection = jdbc.getConnectionHolder().getConnection();
    try {
      if (status.isReadOnly()) {
        Objects.requireNonNull(earlier, "a fence needs a manager with transaction synchronization")
            .beginReadOnly(connection);
      } else {
        raised = SqlFence.raiseAll(holds, connection, maxIdle);
      }
    } catch (SQLException e) {
      throw "40001".equals(e.getSQLState())
          ? new ConcurrencyFailureException(
              "the snapshot is older than the fence; repeat the transaction", e)
          : new CannotCreateTransactionException("cannot raise the fence: " + e.getMessage(), e);
    }
  }

  void requireCommittable() {
    try {
      if (raised != null) {
        raised.requireCommittable();
      }
    } catch (SQLException e) {
      // After a TransactionException, the manager would not roll back.
      throw new UncategorizedSQLException("checking the fence before the commit", null, e);
    }
  }

  void markCommitted() {
    if (raised != null) {
      onCommit.accept(this);
    }
  }

  void close() {
    if (raised != null && !isClosed) {
      isClosed = true;
      raised.close();
    }
  }
}

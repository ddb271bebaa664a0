package io.leasehold.client;

import io.leasehold.client.internal.EnclosingTransactions;
import io.leasehold.client.internal.sql.AdaptedTransaction;
import io.leasehold.client.internal.sql.Fence;
import io.leasehold.client.internal.sql.JdbcTransaction;
import io.leasehold.client.internal.sql.SqlLibrary;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Connects {@link Hold#transaction(TransactionAdapter, TransactionTask)} to a database library.
 * Immutable.
 *
 * @param <T> the library's object that runs statements in a transaction
 */
public final class TransactionAdapter<T> {
  /**
   * Runs work in a transaction of the library.
   *
   * @param <T> the library's object that runs statements
   */
  @FunctionalInterface
  public interface Transaction<T> {
    /**
     * Begins a new transaction and runs the work. Commits if the work returns, and otherwise rolls
     * back and rethrows.
     */
    void run(Consumer<T> work) throws SQLException;
  }

  /**
   * Runs a statement through the library.
   *
   * @param <T> the library's object that runs statements
   */
  @FunctionalInterface
  public interface Query<T> {
    /** Runs one statement without parameters, and returns its rows; none if it has no result. */
    List<? extends List<?>> run(T transaction, String sql) throws SQLException;
  }

  private record Library<T>(Transaction<T> transactions, Query<T> queries)
      implements SqlLibrary<T> {
    @Override
    public void inTransaction(Consumer<T> work) throws SQLException {
      transactions.run(work);
    }

    @Override
    public List<? extends List<?>> query(T transaction, String sql) throws SQLException {
      return queries.run(transaction, sql);
    }
  }

  private interface Runner<T> {
    <R> R run(Fence fence, TransactionWork<T, R, ?> work) throws Exception;
  }

  private final Runner<T> runner;
  private final @Nullable Duration maxIdle;

  private TransactionAdapter(Runner<T> runner, @Nullable Duration maxIdle) {
    this.runner = runner;
    this.maxIdle = maxIdle;
  }

  /** Returns an adapter that takes a connection from a data source for each transaction. */
  public static TransactionAdapter<Connection> of(DataSource source) {
    Objects.requireNonNull(source, "source");
    Runner<Connection> runner =
        new Runner<>() {
          @Override
          public <R> R run(Fence fence, TransactionWork<Connection, R, ?> work) throws Exception {
            return JdbcTransaction.run(source, fence, work);
          }
        };
    return new TransactionAdapter<>(runner, null);
  }

  /**
   * Returns an adapter for a library that has its own transactions. On MariaDB and MySQL, the idle
   * limit ends just before the library commits.
   */
  public static <T> TransactionAdapter<T> of(Transaction<T> transaction, Query<T> query) {
    Objects.requireNonNull(transaction, "transaction");
    Objects.requireNonNull(query, "query");
    SqlLibrary<T> library = new Library<>(transaction, query);
    Runner<T> runner =
        new Runner<>() {
          @Override
          public <R> R run(Fence fence, TransactionWork<T, R, ?> work) throws Exception {
            return new AdaptedTransaction<>(library, fence, work).run();
          }
        };
    return new TransactionAdapter<>(runner, null);
  }

  /**
   * Returns an adapter whose transactions the database ends after this time without a statement.
   * The default is the hold's TTL.
   */
  public TransactionAdapter<T> withMaxIdle(Duration maxIdle) {
    if (maxIdle.compareTo(Duration.ZERO) <= 0) {
      throw new IllegalArgumentException("the fence needs an idle time above 0");
    }
    return new TransactionAdapter<>(runner, maxIdle);
  }

  <E extends Exception> void run(List<Hold> holds, TransactionTask<T, E> work)
      throws SQLException, E {
    this.<Boolean, E>call(
        holds,
        transaction -> {
          work.run(transaction);
          return true;
        });
  }

  @SuppressWarnings(
      "unchecked") // Only the work throws a checked exception other than SQLException.
  <R, E extends Exception> R call(List<Hold> holds, TransactionWork<T, R, E> work)
      throws SQLException, E {
    Fence fence = new Fence(holds.stream().map(Hold::held).toList(), maxIdle);
    holds.get(0).requireHeld();
    try {
      return EnclosingTransactions.runAlone(() -> runner.run(fence, work));
    } catch (SQLException | RuntimeException e) {
      fence.explain(e);
      throw e;
    } catch (Exception e) {
      throw (E) e;
    }
  }
}

package io.leasehold.client;

import io.leasehold.client.internal.lock.HeldKey;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HexFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps former holders of a lock out of a transaction on PostgreSQL or MariaDB. Raise it first in
 * each transaction, and close it after the commit or rollback.
 *
 * <p>It writes the hold's token to the lock's row in the table {@code leasehold_fence}, which stays
 * locked until the transaction ends. One thread.
 */
public final class SqlFence implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SqlFence.class);
  private static final int NAME_BYTES_MAX = 1024;

  /** Below the limits of both databases. */
  private static final long IDLE_SECONDS_MAX = Duration.ofDays(24).toSeconds();

  /**
   * The session keeps its own timeout in a variable, so that several fences can be closed in any
   * order.
   */
  private static final String SAVE_IDLE =
      "SET @leasehold_idle = COALESCE(@leasehold_idle, @@idle_write_transaction_timeout)";

  private static final String RESTORE_IDLE =
      "SET idle_write_transaction_timeout = "
          + "CAST(COALESCE(@leasehold_idle, @@idle_write_transaction_timeout) AS UNSIGNED), @leasehold_idle = NULL";

  /** An error frees the row at once, and fails all statements until the rollback. */
  private static final String ABORT =
      "DO $$ BEGIN RAISE 'leasehold_fence has a larger token'; END $$";

  private final Connection connection;
  private final long token;

  private boolean replacesIdle;

  private SqlFence(Connection connection, long token) {
    this.connection = connection;
    this.token = token;
  }

  /**
   * As {@link #raise(Hold, Connection, Duration)}, with the hold's TTL as the longest idle time.
   */
  public static SqlFence raise(Hold hold, Connection connection) throws SQLException {
    HeldKey held = hold.held();
    return raise(hold, connection, held.core().kept().ttl(held.lease().kept()));
  }

  /**
   * Fences the connection's transaction. After any exception, roll it back.
   *
   * @param idleMax after how long without a statement the database ends the transaction and its
   *     connection, so that a paused holder cannot block its successor
   * @throws LeaseLostException if the lock is at risk, or a later holder has raised the fence
   * @throws SQLException with the state 40001 if the transaction's snapshot is older than the
   *     fence: repeat the transaction
   * @throws RefusedException if the table has a token of another cluster
   * @throws IllegalArgumentException for auto-commit, a read hold, a permit, or another database
   */
  public static SqlFence raise(Hold hold, Connection connection, Duration idleMax)
      throws SQLException {
    HeldKey held = hold.held();
    Bytes lock = held.core().namespace().inside(held.exclusiveName());
    require(lock.size() <= NAME_BYTES_MAX, "a name of at most " + NAME_BYTES_MAX + " bytes");
    require(idleMax.compareTo(Duration.ZERO) > 0, "an idle time above 0");
    require(
        !connection.getAutoCommit(), "a transaction, but the connection is in auto-commit mode");
    DatabaseMetaData database = connection.getMetaData();
    String product = database.getDatabaseProductName() + " " + database.getDatabaseProductVersion();
    boolean isPostgres = product.startsWith("PostgreSQL");
    require(isPostgres || product.contains("MariaDB"), "PostgreSQL or MariaDB, not " + product);

    String name =
        (isPostgres ? "decode('%s', 'hex')" : "x'%s'")
            .formatted(HexFormat.of().formatHex(lock.toArray()));
    long idle = Math.min(idleMax.minusNanos(1).toSeconds(), IDLE_SECONDS_MAX) + 1;
    SqlFence fence = new SqlFence(connection, hold.requireHeld());
    long stored = isPostgres ? fence.raiseOnPostgres(name, idle) : fence.raiseOnMariaDb(name, idle);
    if (stored == fence.token) {
      return fence;
    }
    String found =
        "the database has token "
            + stored
            + " for lock "
            + lock
            + ", and this hold has "
            + fence.token;
    if (isConfirmed(hold)) {
      throw new RefusedException(
          "FAILED_PRECONDITION",
          found
              + ", which the cluster confirms. So the cluster was set up anew, or two clusters"
              + " share the table. Once no holder of the other one runs: DELETE FROM leasehold_fence WHERE name = "
              + name,
          null);
    }
    throw new LeaseLostException("the lock is lost: " + found, held.reason());
  }

  private static void require(boolean isMet, String need) {
    if (!isMet) {
      throw new IllegalArgumentException("the fence needs " + need);
    }
  }

  private static boolean isConfirmed(Hold hold) {
    try {
      return hold.confirmHeld();
    } catch (LeaseholdException e) {
      return false;
    }
  }

  /**
   * Returns the stored token. Each call writes the row, so that PostgreSQL refuses an older
   * snapshot.
   */
  private long raiseOnPostgres(String name, long idle) throws SQLException {
    execute(
        "SELECT set_config('idle_in_transaction_session_timeout', '%1$ss', true), set_config('tcp_user_timeout', '%1$ss', true)"
            .formatted(idle));
    long stored =
        Long.parseLong(
            execute(
                """
        INSERT INTO leasehold_fence AS f (name, token, uses) VALUES (%s, %s, 1) ON CONFLICT (name)
        DO UPDATE SET token = GREATEST(f.token, excluded.token), uses = f.uses + 1 RETURNING token
        """
                    .formatted(name, token)));
    if (stored > token) {
      try {
        execute(ABORT);
      } catch (SQLException expected) {
        // The caller gets a more precise exception.
      }
    }
    return stored;
  }

  /**
   * Returns the stored token. MariaDB accepts writes from an older snapshot, which only a plain
   * read shows.
   */
  private long raiseOnMariaDb(String name, long idle) throws SQLException {
    replacesIdle = true;
    boolean isRaised = false;
    try {
      execute(SAVE_IDLE + ", idle_write_transaction_timeout = " + idle);
      // Locks the row without changing it. A locking read of a missing row would lock other names
      // too.
      execute(
          "INSERT INTO leasehold_fence (name, token, uses) VALUES (%s, 0, 0) ON DUPLICATE KEY UPDATE uses = uses"
              .formatted(name));
      String read = "SELECT CONCAT(token, ' ', uses) FROM leasehold_fence WHERE name = " + name;
      String latest = execute(read + " FOR UPDATE");
      long stored = Long.parseLong(latest.split(" ", -1)[0]);
      if (stored > token) {
        return stored;
      } else if (!execute(read).equals(latest)) {
        throw new SQLTransactionRollbackException(
            "the snapshot is older than the fence; repeat the transaction", "40001");
      }
      execute(
          "UPDATE leasehold_fence SET token = %s, uses = uses + 1 WHERE name = %s"
              .formatted(token, name));
      isRaised = true;
      return token;
    } finally {
      if (!isRaised) {
        // The row must not stay locked without the timeout.
        executeUnlessEnded("ROLLBACK");
        close();
      }
    }
  }

  /** Returns the first value of a statement's result; empty if it has none. */
  private String execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
      return rows != null && rows.next() ? rows.getString(1) : "";
    }
  }

  private String executeUnlessEnded(String sql) {
    try {
      return execute(sql);
    } catch (SQLException e) {
      LOG.warn(
          "{} failed, which is harmless only if the connection has ended: {}", sql, e.toString());
      return "";
    }
  }

  /**
   * Restores the session's idle timeout on MariaDB. Call it before the connection returns to its
   * pool; idempotent.
   */
  @Override
  public void close() {
    if (replacesIdle) {
      replacesIdle = false;
      if (executeUnlessEnded("SELECT @@in_transaction").equals("1")) {
        LOG.warn(
            "a fence was closed before its commit or rollback, so a paused holder can block its successor");
      }
      executeUnlessEnded(RESTORE_IDLE);
    }
  }
}

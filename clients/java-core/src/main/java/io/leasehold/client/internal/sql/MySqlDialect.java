package io.leasehold.client.internal.sql;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;

/** Fences a transaction on MySQL or MariaDB, where the idle limit is a setting of the session. */
final class MySqlDialect implements Dialect {
  private static final String NO_SUCH_SAVEPOINT = "42000";

  private final SqlSession session;
  private final boolean isMariaDb;
  private final String idleSetting;

  private boolean replacesIdle;

  MySqlDialect(SqlSession session, boolean isMariaDb) {
    this.session = session;
    this.isMariaDb = isMariaDb;
    this.idleSetting = isMariaDb ? "idle_write_transaction_timeout" : "wait_timeout";
  }

  /**
   * Locks the row, because the first {@link #raise} fixes the snapshot, which a later wait would
   * outdate.
   */
  @Override
  public void prepare(String name, long idleSeconds) throws SQLException {
    replacesIdle = true;
    boolean isLocked = false;
    try {
      // The session keeps its own timeout in a variable, so that fences can close in any order.
      session.execute(
          "SET @leasehold_idle = COALESCE(@leasehold_idle, @@%1$s), %1$s = %2$s"
              .formatted(idleSetting, idleSeconds));
      // Locks the row without changing it. A locking read of a missing row would lock other names
      // too.
      session.execute(
          "INSERT INTO leasehold_fence (name, token, uses) VALUES (%s, 0, 0) ON DUPLICATE KEY UPDATE uses = uses"
              .formatted(name));
      isLocked = true;
    } finally {
      if (!isLocked) {
        undo();
      }
    }
  }

  /** InnoDB accepts writes from an older snapshot, which only a plain read shows. */
  @Override
  public FenceRow raise(String name, long token, long idleSeconds) throws SQLException {
    boolean isRaised = false;
    try {
      String read = FenceRow.query(name);
      String latest = session.execute(read + " FOR UPDATE");
      FenceRow stored = FenceRow.parse(latest);
      if (stored.token() > token) {
        return stored;
      } else if (!session.execute(read).equals(latest)) {
        throw new SQLTransactionRollbackException(
            "the snapshot is older than the fence; repeat the transaction", "40001");
      }
      session.execute(
          "UPDATE leasehold_fence SET token = %s, uses = uses + 1 WHERE name = %s"
              .formatted(token, name));
      isRaised = true;
      return new FenceRow(token, stored.uses() + 1);
    } finally {
      if (!isRaised) {
        undo();
      }
    }
  }

  /** A row must not stay locked without the timeout. */
  private void undo() {
    executeOrDiscard("ROLLBACK");
    restore();
  }

  @Override
  public void mark() throws SQLException {
    session.execute("SAVEPOINT leasehold_fence");
  }

  @Override
  public boolean isMarked() throws SQLException {
    try {
      session.execute("RELEASE SAVEPOINT leasehold_fence");
    } catch (SQLException | RuntimeException e) {
      if (SqlSession.hasState(e, NO_SUCH_SAVEPOINT)) {
        return false;
      }
      throw e;
    }
    // All fences of a transaction share the savepoint.
    mark();
    return true;
  }

  /** On MariaDB, SET would also apply to the next transaction if this one stays empty. */
  @Override
  public void beginReadOnly() throws SQLException {
    session.execute("START TRANSACTION READ ONLY");
  }

  @Override
  public String server() throws SQLException {
    return session.execute("SELECT CONCAT(@@hostname, ':', @@port)");
  }

  @Override
  public String blockerAdvice() {
    String query =
        isMariaDb
            ? "SELECT trx_mysql_thread_id, trx_started FROM information_schema.innodb_trx"
                + " JOIN information_schema.innodb_locks ON lock_trx_id = trx_id"
                + " WHERE lock_table LIKE '%leasehold_fence%' AND trx_state <> 'LOCK WAIT'"
            : "SELECT blocking_pid, blocking_trx_started FROM sys.innodb_lock_waits"
                + " WHERE locked_table_name = 'leasehold_fence'";
    return "End its session with KILL. This query finds it: " + query;
  }

  @Override
  public boolean isTooEarlyToRestore() {
    return replacesIdle && isMariaDb && executeOrDiscard("SELECT @@in_transaction").equals("1");
  }

  @Override
  public void restore() {
    if (replacesIdle) {
      replacesIdle = false;
      executeOrDiscard(
          "SET %1$s = CAST(COALESCE(@leasehold_idle, @@%1$s) AS UNSIGNED), @leasehold_idle = NULL"
              .formatted(idleSetting));
    }
  }

  private String executeOrDiscard(String sql) {
    try {
      return session.execute(sql);
    } catch (SQLException | RuntimeException e) {
      Fence.LOG.warn("the connection is discarded, because {} failed: {}", sql, e.toString());
      replacesIdle = false;
      session.discard();
      return "";
    }
  }
}

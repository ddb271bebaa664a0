package io.leasehold.client.internal.sql;

import java.sql.SQLException;

/** Fences a transaction on PostgreSQL, where all settings end with the transaction. */
record PostgresDialect(SqlSession session) implements Dialect {
  /** Linux refuses longer keepalive times. */
  private static final long KEEPALIVE_SECONDS_MAX = 32_767;

  private static final String IN_FAILED_TRANSACTION = "25P02";

  /** An error frees the row at once, and fails all statements until the rollback. */
  private static final String ABORT =
      "DO $$ BEGIN RAISE 'leasehold_fence has a larger token'; END $$";

  @Override
  public String literal(String hex) {
    return "decode('" + hex + "', 'hex')";
  }

  /** Each call writes the row, so that PostgreSQL refuses an older snapshot. */
  @Override
  public FenceRow raise(String name, long token, long idleSeconds) throws SQLException {
    // A server that waits for the data of a COPY is not idle and sends nothing. Only keepalive
    // probes let tcp_user_timeout find out that the holder's host has vanished.
    session.execute(
        """
        SELECT set_config('idle_in_transaction_session_timeout', '%1$ss', true),
          set_config('tcp_user_timeout', '%1$ss', true),
          set_config('tcp_keepalives_idle', '%2$s', true),
          set_config('tcp_keepalives_interval', '%3$s', true)
        """
            .formatted(idleSeconds, keepalive(idleSeconds / 2), keepalive(idleSeconds / 10)));
    String upsert =
        """
        INSERT INTO leasehold_fence AS f (name, token, uses) VALUES (%s, %s, 1) ON CONFLICT (name)
        DO UPDATE SET token = GREATEST(f.token, excluded.token), uses = f.uses + 1
        RETURNING token || ' ' || uses
        """
            .formatted(name, token);
    FenceRow stored = FenceRow.parse(session.execute(upsert));
    if (stored.token() > token) {
      try {
        session.execute(ABORT);
      } catch (SQLException | RuntimeException expected) {
        // The caller gets a more precise exception.
      }
    }
    return stored;
  }

  private static long keepalive(long seconds) {
    return Math.max(1, Math.min(seconds, KEEPALIVE_SECONDS_MAX));
  }

  @Override
  public void mark() throws SQLException {
    session.execute("SELECT set_config('leasehold.fenced', 'on', true)");
  }

  @Override
  public boolean isMarked() throws SQLException {
    try {
      return session.execute("SELECT current_setting('leasehold.fenced', true)").equals("on");
    } catch (SQLException | RuntimeException e) {
      if (SqlSession.hasState(e, IN_FAILED_TRANSACTION)) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Returns whether the transaction has read or written a user's table. A pool's own statements,
   * such as a test query, may leave a transaction open that has done neither.
   */
  boolean hasUsedTables() throws SQLException {
    // Object IDs below 16384 belong to the system catalogs. The predicate locks of a serializable
    // transaction outlast its commit.
    String locks =
        "SELECT 1 FROM pg_locks WHERE pid = pg_backend_pid() AND relation >= 16384 AND mode <> 'SIReadLock'";
    return !session.execute(locks).isEmpty();
  }

  @Override
  public void beginReadOnly() throws SQLException {
    session.execute("SET TRANSACTION READ ONLY");
  }

  @Override
  public String server() throws SQLException {
    return session.execute(
        "SELECT concat_ws(':', host(inet_server_addr()), current_setting('port'))");
  }

  @Override
  public String blockerAdvice() {
    return "End its session with pg_terminate_backend(pid). This query finds it:"
        + " SELECT pid, client_addr, state, query FROM pg_stat_activity WHERE pid IN"
        + " (SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity"
        + " WHERE query LIKE 'INSERT INTO leasehold_fence%')";
  }
}

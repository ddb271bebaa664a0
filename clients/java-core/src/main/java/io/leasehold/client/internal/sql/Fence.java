package io.leasehold.client.internal.sql;

import io.leasehold.client.Bytes;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.RefusedException;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.Scheduler;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.WaitTimeout;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the tokens of one or more holds in a transaction, and decides whether that transaction may
 * commit. One thread.
 */
public final class Fence {
  /** Named after the public class, under which users configure it. */
  static final Logger LOG = LoggerFactory.getLogger("io.leasehold.client.SqlFence");

  private static final int NAME_BYTES_MAX = 1024;

  /** Below the limits of all databases. */
  private static final long IDLE_SECONDS_MAX = Duration.ofDays(24).toSeconds();

  /** The pauses between two looks at a replica. */
  private static final long POLL_MIN_NANOS = Duration.ofMillis(1).toNanos();

  private static final long POLL_MAX_NANOS = Duration.ofMillis(100).toNanos();

  /** Holds a lock, its name in the table, and the mark after which a risk forbids the commit. */
  private record Row(HeldKey held, Bytes lock, long riskMark) {
    static Row of(HeldKey held) {
      Bytes lock = held.context().fences().namespace().inside(held.exclusiveName());
      require(lock.size() <= NAME_BYTES_MAX, "a name of at most " + NAME_BYTES_MAX + " bytes");
      return new Row(held, lock, held.stops().riskMark());
    }

    String literal(Dialect database) {
      return database.literal(HexFormat.of().formatHex(lock.toArray()));
    }
  }

  private final List<Row> rows;
  private final Map<Row, FenceRow> written = new HashMap<>();
  private final Scheduler scheduler;
  private final boolean allowsUnfenced;
  private final Duration ttl;
  private final long idleSeconds;
  private final long begunNanos;

  /** Null until {@link #raise} has identified the database. */
  private @Nullable Dialect dialect;

  /**
   * Checks the arguments. Any risk from here on forbids the commit.
   *
   * @param keys one or more holds, to which the other locks of their calls are added. Their rows
   *     are locked in the order of their names
   * @param maxIdle null for the hold's TTL
   */
  public Fence(List<HeldKey> keys, @Nullable Duration maxIdle) {
    require(!keys.isEmpty(), "a hold");
    rows =
        keys.stream()
            .flatMap(key -> key.stops().group().stream())
            .distinct()
            .map(Row::of)
            .sorted(Comparator.comparing(Row::lock))
            .toList();
    HeldKey first = keys.get(0);
    scheduler = first.context().scheduler();
    allowsUnfenced = first.context().fences().allowsUnfenced();
    ttl = first.lease().ttl();
    Duration idle = maxIdle == null ? ttl : maxIdle;
    require(idle.compareTo(Duration.ZERO) > 0, "an idle time above 0");
    begunNanos = scheduler.clock().nanoTime();
    idleSeconds = Math.min(idle.minusNanos(1).toSeconds(), IDLE_SECONDS_MAX) + 1;
  }

  static void require(boolean isMet, String need) {
    if (!isMet) {
      throw new IllegalArgumentException("the fence needs " + need);
    }
  }

  Dialect dialectOf(SqlSession session) throws SQLException {
    return Dialect.of(session, allowsUnfenced);
  }

  /** Fences the session's transaction; see {@code SqlFence.raise}. */
  public void raise(SqlSession session) throws SQLException {
    Dialect database = dialectOf(session);
    dialect = database;
    session.requireTransaction(database);
    rows.forEach(row -> row.held.stops().requireSafe());
    database.mark();
    long patienceSeconds = 2 * Math.min(ttl.toSeconds(), IDLE_SECONDS_MAX);
    Future<?> warning =
        scheduler.after(
            Duration.ofSeconds(patienceSeconds).toNanos(),
            () -> warnOfBlocker(database, patienceSeconds));
    try {
      for (Row row : rows) {
        database.prepare(row.literal(database), idleSeconds);
      }
      for (Row row : rows) {
        raise(database, row);
      }
    } finally {
      warning.cancel(false);
    }
  }

  private void raise(Dialect database, Row row) throws SQLException {
    String name = row.literal(database);
    FenceRow stored = database.raise(name, row.held.fencingToken(), idleSeconds);
    if (stored.token() != row.held.fencingToken()) {
      throw refusal(row, name, stored.token());
    }
    written.put(row, stored);
  }

  /** Protects a later, read-only transaction; see {@code SqlFence.beginReadOnly}. */
  public void beginReadOnly(Connection connection) throws SQLException {
    Dialect database = dialectOf(new JdbcSession(connection));
    long endNanos = scheduler.clock().nanoTime() + WaitTimeout.nanos(ttl);
    database.beginReadOnly();
    for (long pauseNanos = POLL_MIN_NANOS;
        !isVisible(connection, database);
        pauseNanos = Math.min(2 * pauseNanos, POLL_MAX_NANOS)) {
      requireNoRisk();
      if (scheduler.clock().nanoTime() - endNanos >= 0) {
        throw new SQLTransientException(
            "the replica %s has not received the fence of lock %s within %s s, so its data is stale;"
                    .formatted(database.server(), names(), ttl.toSeconds())
                + " repair its replication, or read in a transaction that is not read-only");
      }
      boolean unused = CallFutures.await(scheduler.within(pauseNanos, new CompletableFuture<>()));
      if (connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED) {
        // The first read has fixed the snapshot.
        connection.rollback();
        database.beginReadOnly();
      }
    }
  }

  /** Returns whether a connection sees what this fence's transaction has committed. */
  private boolean isVisible(Connection connection, Dialect database) throws SQLException {
    if (database instanceof UnfencedDialect) {
      return true;
    }
    for (Row row : rows) {
      FenceRow own = Objects.requireNonNull(written.get(row));
      String name = row.literal(database);
      FenceRow seen = FenceRow.parse(new JdbcSession(connection).execute(FenceRow.query(name)));
      if (seen.uses() < own.uses() || seen.token() < own.token()) {
        return false;
      } else if (seen.token() > own.token()) {
        throw refusal(row, name, seen.token());
      }
    }
    return true;
  }

  private String names() {
    return String.join(", ", rows.stream().map(row -> row.lock.toString()).toList());
  }

  private void warnOfBlocker(Dialect database, long seconds) {
    LOG.warn(
        "the fence of lock {} has waited for {} s, probably for the transaction of a former holder that is paused. {}",
        names(),
        seconds,
        database.blockerAdvice());
  }

  private static LeaseholdException refusal(Row row, String name, long stored) {
    HeldKey held = row.held;
    String found =
        "the database has token %s for lock %s, and this hold has %s"
            .formatted(stored, row.lock, held.fencingToken());
    if (isConfirmed(held)) {
      return new RefusedException(
          "FAILED_PRECONDITION",
          found
              + ", which the cluster confirms. So the cluster was set up anew, or two clusters"
              + " share the table. Once no holder of the other one runs: DELETE FROM leasehold_fence WHERE name = "
              + name,
          null);
    }
    return new LeaseLostException("the lock is lost: " + found, held.reason());
  }

  private static boolean isConfirmed(HeldKey held) {
    try {
      return held.confirm();
    } catch (LeaseholdException e) {
      return false;
    }
  }

  void requireNoRisk() {
    rows.forEach(row -> row.held.stops().requireCommittable(row.riskMark));
  }

  /** Throws if a lock has been at risk, or the work has ended the transaction. */
  public void requireCommittable() throws SQLException {
    // After a long pause the connection has ended too, but the lost lock is the better report.
    requireNoRisk();
    if (dialect == null || !dialect.isMarked()) {
      throw new IllegalStateException(
          "the fenced transaction ended inside the work: by a commit, a rollback, a statement that"
              + " commits implicitly, or a database error that the work has caught");
    }
    requireNoRisk();
  }

  /**
   * Logs the likely cause if a transaction has lost its connection after the idle time. Drivers
   * rarely name it.
   */
  public void explain(Exception failure) {
    boolean isDisconnected =
        Stream.of("25P03", "08000", "08003", "08006", "08S01")
            .anyMatch(state -> SqlSession.hasState(failure, state));
    if (isDisconnected
        && Duration.ofNanos(scheduler.clock().nanoTime() - begunNanos).toSeconds() >= idleSeconds) {
      String advice =
          "the database ends a fenced transaction that is idle for "
              + idleSeconds
              + " s; if the work needs longer between two statements, use TransactionAdapter.withMaxIdle";
      LOG.warn("a transaction under lock {} has lost its connection: {}", names(), advice);
      failure.addSuppressed(new SQLException(advice));
    }
  }

  /** Restores the session's settings, and warns if the caller has not ended the transaction. */
  public void close() {
    if (dialect != null && dialect.isTooEarlyToRestore()) {
      LOG.warn(
          "a fence was closed before its commit or rollback, so a paused holder can block its successor");
    }
    restore();
  }

  void restore() {
    if (dialect != null) {
      dialect.restore();
    }
  }
}

package io.leasehold.client.internal.sql;

import io.leasehold.client.Bytes;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.RefusedException;
import io.leasehold.client.SqlFence;
import io.leasehold.client.internal.lock.HeldKey;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a hold's token in a transaction, and decides whether that transaction may commit. One
 * thread.
 */
public final class Fence {
  private static final Logger LOG = LoggerFactory.getLogger(SqlFence.class);
  private static final int NAME_BYTES_MAX = 1024;

  /** Below the limits of all databases. */
  private static final long IDLE_SECONDS_MAX = Duration.ofDays(24).toSeconds();

  private final HeldKey held;
  private final Bytes lock;
  private final Duration ttl;
  private final long idleSeconds;
  private final long begunNanos;
  private final long riskMark;

  /** Null until {@link #raise} has identified the database. */
  private @Nullable Dialect dialect;

  /**
   * Checks the arguments. Any risk from here on forbids the commit.
   *
   * @param maxIdle null for the hold's TTL
   */
  public Fence(HeldKey held, @Nullable Duration maxIdle) {
    this.held = held;
    lock = held.core().namespace().inside(held.exclusiveName());
    require(lock.size() <= NAME_BYTES_MAX, "a name of at most " + NAME_BYTES_MAX + " bytes");
    ttl = held.core().kept().ttl(held.lease().kept());
    Duration idle = maxIdle == null ? ttl : maxIdle;
    require(idle.compareTo(Duration.ZERO) > 0, "an idle time above 0");
    begunNanos = held.core().clock().nanoTime();
    idleSeconds = Math.min(idle.minusNanos(1).toSeconds(), IDLE_SECONDS_MAX) + 1;
    riskMark = held.stops().riskMark();
  }

  static void require(boolean isMet, String need) {
    if (!isMet) {
      throw new IllegalArgumentException("the fence needs " + need);
    }
  }

  Dialect dialectOf(SqlSession session) throws SQLException {
    return Dialect.of(session, held.core().allowsUnfenced());
  }

  /** Fences the session's transaction; see {@link SqlFence#raise}. */
  public void raise(SqlSession session) throws SQLException {
    Dialect database = dialectOf(session);
    dialect = database;
    session.requireTransaction(database);
    String name = database.literal(HexFormat.of().formatHex(lock.toArray()));
    held.stops().requireSafe();
    long token = held.fencingToken();
    database.mark();
    long patienceSeconds = 2 * Math.min(ttl.toSeconds(), IDLE_SECONDS_MAX);
    Future<?> warning =
        held.core()
            .after(
                Duration.ofSeconds(patienceSeconds).toNanos(),
                () -> warnOfBlocker(database, patienceSeconds));
    long stored;
    try {
      stored = database.raise(name, token, idleSeconds);
    } finally {
      warning.cancel(false);
    }
    if (stored != token) {
      throw refusal(name, stored);
    }
  }

  private void warnOfBlocker(Dialect database, long seconds) {
    LOG.warn(
        "the fence of lock {} has waited for {} s, probably for the transaction of a former holder that is paused. {}",
        lock,
        seconds,
        database.blockerAdvice());
  }

  private LeaseholdException refusal(String name, long stored) {
    String found =
        "the database has token %s for lock %s, and this hold has %s"
            .formatted(stored, lock, held.fencingToken());
    if (isConfirmed()) {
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

  private boolean isConfirmed() {
    try {
      return held.confirm();
    } catch (LeaseholdException e) {
      return false;
    }
  }

  void requireNoRisk() {
    held.stops().requireCommittable(riskMark);
  }

  /** See {@link SqlFence#requireCommittable}. */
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
        && Duration.ofNanos(held.core().clock().nanoTime() - begunNanos).toSeconds()
            >= idleSeconds) {
      String advice =
          "the database ends a fenced transaction that is idle for "
              + idleSeconds
              + " s; if the work needs longer between two statements, use TransactionAdapter.withMaxIdle";
      LOG.warn("a transaction under lock {} has lost its connection: {}", lock, advice);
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

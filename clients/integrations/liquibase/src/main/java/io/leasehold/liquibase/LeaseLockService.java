package io.leasehold.liquibase;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClock;
import io.leasehold.client.LeaseholdException;
import io.leasehold.client.LockOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import liquibase.Scope;
import liquibase.database.Database;
import liquibase.database.jvm.JdbcConnection;
import liquibase.exception.DatabaseException;
import liquibase.exception.LockException;
import liquibase.executor.ExecutorService;
import liquibase.executor.LoggingExecutor;
import liquibase.lockservice.DatabaseChangeLogLock;
import liquibase.lockservice.StandardLockService;
import liquibase.logging.Logger;

/**
 * Holds Liquibase's changelog lock with both a lease and the row in Liquibase's lock table.
 * Services without this class check only the row.
 *
 * <p>A row left by a dead process is unlocked once its lease and its database session have ended.
 * When a migration's lease is at risk, its connection is aborted, so that it stops before another
 * begins.
 */
public final class LeaseLockService extends StandardLockService {
  /**
   * Above Liquibase's own lock services for databases, and below the one used without a database.
   */
  private static final int PRIORITY = 1000;

  private static final Duration NOW = Duration.ZERO;

  @Override
  public int getPriority() {
    return PRIORITY;
  }

  /** Returns whether endpoints are set and the database is not just an SQL output file. */
  @Override
  public boolean supports(Database candidate) {
    return candidate.getConnection() instanceof JdbcConnection && MigrationCluster.isConfigured();
  }

  /** Also true for a lock that is lost: Liquibase releases a lock only if this says so. */
  @Override
  public boolean hasChangeLogLock() {
    return HeldLocks.get(database) != null || super.hasChangeLogLock();
  }

  @Override
  public boolean acquireLock() throws LockException {
    return isLockedHere() || (isScript() ? super.acquireLock() : acquireWithin(NOW));
  }

  @Override
  public void waitForLock() throws LockException {
    if (isLockedHere()) {
      return;
    }
    if (isScript()) {
      super.waitForLock();
    } else if (!acquireWithin(Duration.ofMinutes(getChangeLogLockWaitTime()))) {
      throw new LockException("Could not acquire change log lock. Locked by " + lockedBy());
    }
  }

  private boolean isLockedHere() throws LockException {
    MigrationLock lock = HeldLocks.get(database);
    if (lock != null && !lock.isHeld()) {
      throw new LockException("the changelog lock is lost; release it before you take it again");
    }
    return lock != null;
  }

  /** Returns whether statements are written to a script for later, where no lease protects them. */
  private boolean isScript() {
    return Scope.getCurrentScope().getSingleton(ExecutorService.class).getExecutor("jdbc", database)
        instanceof LoggingExecutor;
  }

  private boolean acquireWithin(Duration wait) throws LockException {
    long endNanos = LeaseClock.nanoTime() + wait.toNanos();
    MigrationCluster cluster = MigrationCluster.connect();
    Optional<Hold> hold = Optional.empty();
    boolean isLocked = false;
    try {
      hold = takeLease(cluster, wait);
      isLocked =
          hold.isPresent()
              && lockRow(new MigrationLock(cluster, hold.get(), ownSession()), endNanos);
      return isLocked;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LockException("interrupted while waiting for the changelog lock", e);
    } catch (LeaseholdException | SQLException e) {
      throw new LockException(e);
    } finally {
      if (!isLocked) {
        hold.ifPresent(Hold::release);
        cluster.close();
      }
    }
  }

  private Optional<Hold> takeLease(MigrationCluster cluster, Duration wait)
      throws InterruptedException {
    String name = LockName.of(database);
    // A migration commits by itself, whatever transaction its caller has.
    LockOptions options = LockOptions.defaults().ttl(MigrationCluster.ttl()).guardsDatabase(false);
    Optional<Hold> hold = cluster.client().tryHold(name, options.maxWait(NOW));
    if (hold.isPresent() || wait.compareTo(NOW) <= 0) {
      return hold;
    }
    log().info("Waiting for the changelog lock " + name);
    return cluster.client().tryHold(name, options.maxWait(wait));
  }

  private boolean lockRow(MigrationLock lock, long endNanos)
      throws LockException, InterruptedException, SQLException {
    boolean isLocked = awaitRow(lock, endNanos);
    if (isLocked) {
      HeldLocks.put(database, lock);
      lock.guard(connection());
    }
    return isLocked;
  }

  /** Locks the row under a lease; waits while a service without leases has it. */
  private boolean awaitRow(MigrationLock lock, long endNanos)
      throws LockException, InterruptedException, SQLException {
    Duration pause = Duration.ofSeconds(getChangeLogLockRecheckTime());
    while (!isRowLocked(lock)) {
      Duration left = Duration.ofNanos(endNanos - LeaseClock.nanoTime());
      if (left.isNegative() || left.isZero()) {
        return false;
      }
      log().info("Waiting for the changelog lock of " + lockedBy());
      if (!lock.isHeldAfter(left.compareTo(pause) < 0 ? left : pause)) {
        throw new LockException("the lease that holds the changelog lock is lost");
      }
    }
    return true;
  }

  private boolean isRowLocked(MigrationLock lock) throws LockException, SQLException {
    // Another lock service in this process may have released the lock that this one acquired.
    hasChangeLogLock = false;
    return lock.mark().apply(super::acquireLock)
        || (isAbandonedRowFreed(lock) && lock.mark().apply(super::acquireLock));
  }

  /** Frees the row if the process that locked it under a lease is certainly gone. */
  private boolean isAbandonedRowFreed(MigrationLock lock) throws LockException, SQLException {
    for (DatabaseChangeLogLock row : listLocks()) {
      Optional<RowMark> left = RowMark.parse(String.valueOf(row.getLockedBy()));
      if (left.isPresent() && isGone(left.get(), lock)) {
        log().warning("Freeing the changelog lock that a dead process left: " + left.get().text());
        return left.get().apply(this::isRowFreed);
      }
    }
    return false;
  }

  private boolean isGone(RowMark left, MigrationLock lock) throws SQLException {
    long leaseId = Long.parseUnsignedLong(left.leaseId(), 16);
    if (lock.client().leases().timeToLive(leaseId, false).isPresent()) {
      return false;
    }
    Optional<DatabaseSessions> sessions = DatabaseSessions.of(database.getShortName());
    boolean hasEnded =
        sessions.isPresent() && sessions.get().hasEnded(connection(), left.session());
    if (!hasEnded) {
      log()
          .info(
              "The lease behind the changelog lock has ended, but its session in the database may"
                  + " not have. If you know better, run liquibase release-locks");
    }
    return hasEnded;
  }

  /** Unlocks the row under the current mark; false if another service did so first. */
  private boolean isRowFreed() {
    try {
      super.releaseLock();
      return true;
    } catch (LockException e) {
      log().fine("The changelog lock is no longer the one that was left", e);
      return false;
    }
  }

  private String ownSession() throws SQLException {
    Optional<DatabaseSessions> sessions = DatabaseSessions.of(database.getShortName());
    return sessions.isPresent() ? sessions.get().own(connection()) : "";
  }

  private Connection connection() {
    return ((JdbcConnection) database.getConnection()).getUnderlyingConnection();
  }

  private String lockedBy() throws LockException {
    DatabaseChangeLogLock[] rows = listLocks();
    return rows.length == 0
        ? "none in the table: another migration is about to begin, or the cluster does not answer"
        : rows[0].getLockedBy();
  }

  private Logger log() {
    return Scope.getCurrentScope().getLog(getClass());
  }

  /**
   * Releases this process's lock: first the row, if it still owns it, then the lease. Does nothing
   * if it holds no lock, so another holder's lock is never released.
   */
  @Override
  public void releaseLock() throws LockException {
    try (MigrationLock lock = HeldLocks.remove(database)) {
      if (lock != null) {
        lock.mark()
            .apply(
                () -> {
                  super.releaseLock();
                  return true;
                });
      } else if (isScript()) {
        super.releaseLock();
      }
    }
  }

  /** Releases the lock regardless of its holder. This stops a migration that runs under a lease. */
  @Override
  public void forceReleaseLock() throws LockException, DatabaseException {
    MigrationLock own = HeldLocks.remove(database);
    if (own != null) {
      own.close();
    }
    try (MigrationCluster cluster = MigrationCluster.connect()) {
      boolean hadHolder = cluster.client().breakLock(LockName.of(database));
      log().info("The changelog lock is released by force; its lease was held: " + hadHolder);
    } catch (LeaseholdException e) {
      log().warning("The lease of the changelog lock could not be ended", e);
    }
    init();
    super.releaseLock();
  }
}

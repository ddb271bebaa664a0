package io.leasehold.liquibase;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import liquibase.Scope;

/**
 * Holds the distributed lock of one Liquibase migration, and aborts the migration's database
 * connection when the lock's lease may be about to expire.
 */
final class MigrationLock implements AutoCloseable {
  private final MigrationCluster cluster;
  private final Hold hold;
  private final RowMark mark;
  private volatile boolean isClosed;

  /**
   * Takes ownership of a lock.
   *
   * @param cluster is closed with this object
   * @param session the migration's database session, or an empty string
   */
  MigrationLock(MigrationCluster cluster, Hold hold, String session) {
    this.cluster = cluster;
    this.hold = hold;
    String key = hold.key().text();
    this.mark = RowMark.of(key.substring(key.lastIndexOf('/') + 1), session);
  }

  LeaseClient client() {
    return cluster.client();
  }

  /** Returns the mark stored in Liquibase's lock row while this lock is held. */
  RowMark mark() {
    return mark;
  }

  boolean isHeld() {
    return !isClosed && hold.isHeld();
  }

  /** Waits for a time, or until the lock is lost; returns whether it is held. */
  boolean isHeldAfter(Duration time) throws InterruptedException {
    try {
      hold.lost().get(time.toNanos(), TimeUnit.NANOSECONDS);
      return false;
    } catch (TimeoutException e) {
      return hold.isHeld();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  /**
   * Aborts a connection when the lock is at risk, which stops its migration and ends its database
   * session.
   */
  void guard(Connection connection) {
    var unused =
        hold.atRisk()
            .thenRun(
                () -> {
                  if (!isClosed) {
                    stop(connection);
                  }
                });
  }

  private void stop(Connection connection) {
    Scope.getCurrentScope()
        .getLog(getClass())
        .severe("The migration is stopped: its lock " + hold.key() + " is at risk");
    try {
      connection.abort(Runnable::run);
      // Some drivers do nothing when they are asked to abort.
      if (!connection.isClosed()) {
        connection.close();
      }
      // The lease may recover. From here on the row protects, until its session has ended.
      hold.release();
    } catch (SQLException e) {
      Scope.getCurrentScope().getLog(getClass()).warning("The connection does not end", e);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    hold.release();
    cluster.close();
  }
}

package io.leasehold.client;

import io.leasehold.client.internal.sql.Fence;
import io.leasehold.client.internal.sql.JdbcSession;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rejects transactions of a lock's former holders on PostgreSQL, MariaDB or MySQL. Prefer {@link
 * Hold#transaction}, which manages the fence and the transaction for you.
 *
 * <p>Raising the fence writes the hold's token to the lock's row in the table {@code
 * leasehold_fence}, and fails if the row has a larger token. The row stays locked until the
 * transaction ends.
 *
 * <p>If you manage the transaction yourself, call {@link #raise(Hold, Connection)} first, {@link
 * #requireCommittable} just before the commit, and {@link #close} after the commit or rollback. Not
 * thread-safe.
 */
public final class SqlFence implements AutoCloseable {
  private final Fence fence;

  private SqlFence(Fence fence) {
    this.fence = fence;
  }

  /**
   * Fences the connection's transaction like {@link #raise(Hold, Connection, Duration)}, with the
   * hold's TTL as the idle timeout.
   */
  public static SqlFence raise(Hold hold, Connection connection) throws SQLException {
    return raiseOn(connection, new Fence(List.of(hold.held()), null));
  }

  /**
   * Fences the connection's transaction. After any exception, roll it back.
   *
   * @param idleMax the idle timeout. After this long without a statement, the database ends the
   *     transaction and its connection, so that a paused holder cannot block its successor
   * @throws LeaseLostException if the lock is at risk, or a later holder has raised the fence
   * @throws SQLException with the state 40001 if the transaction's snapshot is older than the
   *     fence: repeat the transaction
   * @throws RefusedException if the table has a token of another cluster
   * @throws IllegalArgumentException for auto-commit, a read hold, a permit, or another database
   */
  public static SqlFence raise(Hold hold, Connection connection, Duration idleMax)
      throws SQLException {
    return raiseOn(connection, new Fence(List.of(hold.held()), idleMax));
  }

  /**
   * Fences the connection's transaction like {@link #raise(Hold, Connection, Duration)}, for
   * several locks at once.
   *
   * @param idleMax null for the TTL of the first hold
   */
  public static SqlFence raiseAll(
      List<Hold> holds, Connection connection, @Nullable Duration idleMax) throws SQLException {
    return raiseOn(connection, new Fence(holds.stream().map(Hold::held).toList(), idleMax));
  }

  private static SqlFence raiseOn(Connection connection, Fence fence) throws SQLException {
    fence.raise(new JdbcSession(connection));
    return new SqlFence(fence);
  }

  /**
   * Checks that the transaction may commit. Call it right before the commit, and roll back if it
   * throws. A request to hand over does not fail it. On MariaDB and MySQL, it releases the
   * savepoints that were set after the fence.
   *
   * @throws LeaseLostException if the lock has been at risk since the fence was raised, or earlier
   *     in the same run
   * @throws IllegalStateException if the fenced transaction was committed, rolled back, or aborted
   *     by an error
   */
  public void requireCommittable() throws SQLException {
    fence.requireCommittable();
  }

  /**
   * Protects a read-only transaction, which cannot write a fence of its own. Call it first in that
   * transaction, after this fence's transaction has committed. It forbids writes. On a replica, it
   * waits up to the hold's TTL until that commit has arrived.
   *
   * @throws java.sql.SQLTransientException if the replica is still behind
   * @throws LeaseLostException if a later holder has raised the fence
   */
  public void beginReadOnly(Connection connection) throws SQLException {
    fence.beginReadOnly(connection);
  }

  /**
   * Restores the session's idle timeout on MariaDB and MySQL, and aborts the connection if that
   * fails. Call it before the connection returns to its pool; idempotent.
   */
  @Override
  public void close() {
    fence.close();
  }
}

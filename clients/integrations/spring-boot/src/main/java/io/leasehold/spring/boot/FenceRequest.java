package io.leasehold.spring.boot;

import io.leasehold.client.Hold;
import io.leasehold.client.SqlFence;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

/**
 * Describes which transactions one call fences with its hold, and remembers where the fence is
 * committed. The call's thread.
 */
final class FenceRequest {
  private final Hold hold;
  private final @Nullable AbstractPlatformTransactionManager manager;
  private final @Nullable Duration maxIdle;
  private final Set<AbstractPlatformTransactionManager> committedIn = new HashSet<>();

  /**
   * @param manager null for all managers
   * @param maxIdle null for the hold's TTL
   */
  FenceRequest(
      Hold hold, @Nullable AbstractPlatformTransactionManager manager, @Nullable Duration maxIdle) {
    this.hold = hold;
    this.manager = manager;
    this.maxIdle = maxIdle;
  }

  boolean appliesTo(AbstractPlatformTransactionManager candidate) {
    return manager == null || manager.equals(candidate);
  }

  /** Each re-entry has another {@link Hold} for the same key. */
  boolean hasSameLockAs(FenceRequest other) {
    return hold.key().equals(other.hold.key()) && hold.fencingToken() == other.hold.fencingToken();
  }

  boolean setsIdleTime() {
    return maxIdle != null;
  }

  SqlFence raise(Connection connection) throws SQLException {
    return maxIdle == null
        ? SqlFence.raise(hold, connection)
        : SqlFence.raise(hold, connection, maxIdle);
  }

  void markCommittedIn(AbstractPlatformTransactionManager committer) {
    committedIn.add(committer);
  }

  boolean isCommittedIn(AbstractPlatformTransactionManager committer) {
    return committedIn.contains(committer);
  }
}

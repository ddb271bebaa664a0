package io.leasehold.client.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.RefusedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the leases of closed sessions, and revokes them again if a restore brings them back
 * with their keys. Any thread.
 */
public final class RevokedLeases {
  private static final Logger LOG = LoggerFactory.getLogger(RevokedLeases.class);

  /** Older leases are forgotten; after a restore they expire with their TTL. */
  private static final int LEASES_MAX = 1024;

  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  private final ClientContext core;

  /** The newest first. */
  @GuardedBy("this")
  private final ArrayDeque<Long> leaseIds = new ArrayDeque<>();

  public RevokedLeases(ClientContext core) {
    this.core = core;
  }

  /** Revokes a session's lease and remembers it; the result is a direct future. */
  public CompletableFuture<Void> revoke(long leaseId) {
    remember(leaseId);
    return core.leases().revoked(leaseId);
  }

  /** Remembers a lease that has ended. */
  public synchronized void remember(long leaseId) {
    if (leaseIds.size() == LEASES_MAX) {
      leaseIds.removeLast();
    }
    leaseIds.addFirst(leaseId);
  }

  /**
   * Checks the leases one after the other, so that many clients do not flood a restored cluster.
   */
  public synchronized void historyChanged() {
    revokeAgain(List.copyOf(leaseIds), 0, core.histories().moves());
  }

  private void revokeAgain(List<Long> all, int index, long history) {
    if (index == all.size() || history != core.histories().moves()) {
      return;
    }
    long leaseId = all.get(index);
    var unused =
        core.attachedKeys(leaseId)
            .thenCompose(
                keys ->
                    keys.isEmpty()
                        ? CompletableFuture.<Void>completedFuture(null)
                        : core.leases().revoked(leaseId))
            .whenCompleteAsync(
                (done, failure) -> {
                  if (failure == null || failure.getCause() instanceof RefusedException) {
                    revokeAgain(all, index + 1, history);
                  } else {
                    LOG.debug(
                        "lease {} cannot be revoked again yet", Long.toHexString(leaseId), failure);
                    var unusedRetry =
                        core.owner()
                            .executeAt(
                                core.clock().nanoTime() + RETRY_NANOS,
                                () -> revokeAgain(all, index, history));
                  }
                },
                core.owner());
  }
}

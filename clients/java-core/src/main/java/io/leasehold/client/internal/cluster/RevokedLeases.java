package io.leasehold.client.internal.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.RefusedException;
import io.leasehold.client.internal.Owner;
import io.leasehold.client.internal.Scheduler;
import io.leasehold.client.internal.grpc.GrpcLeases;
import io.leasehold.client.internal.grpc.IncarnationTracker;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Remembers the leases of closed sessions, and revokes them again if a restore brings them back
 * with their keys. Any thread.
 */
public final class RevokedLeases {

  /** Older leases are forgotten; after a restore they expire with their TTL. */
  private static final int LEASES_MAX = 1024;

  private final GrpcLeases leases;
  private final IncarnationTracker incarnations;
  private final Owner owner;
  private final Retry retry;

  /** The newest first. */
  @GuardedBy("this")
  private final ArrayDeque<Long> leaseIds = new ArrayDeque<>();

  RevokedLeases(GrpcLeases leases, IncarnationTracker incarnations, Scheduler scheduler) {
    this.leases = leases;
    this.incarnations = incarnations;
    this.owner = scheduler.owner();
    this.retry = new Retry(scheduler, "to revoke leases that a restore has brought back");
  }

  /** Revokes a session's lease and remembers it; the result is a direct future. */
  public CompletableFuture<Void> revoke(long leaseId) {
    remember(leaseId);
    return leases.revoked(leaseId);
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
  public synchronized void incarnationChanged() {
    revokeAgain(List.copyOf(leaseIds), 0, incarnations.moves());
  }

  private void revokeAgain(List<Long> all, int index, long incarnation) {
    if (index == all.size() || incarnation != incarnations.moves()) {
      return;
    }
    long leaseId = all.get(index);
    var unused =
        leases
            .attachedKeys(leaseId)
            .thenCompose(
                keys ->
                    keys.isEmpty()
                        ? CompletableFuture.<Void>completedFuture(null)
                        : leases.revoked(leaseId))
            .whenCompleteAsync(
                (done, failure) -> {
                  if (failure == null || failure.getCause() instanceof RefusedException) {
                    retry.succeeded();
                    revokeAgain(all, index + 1, incarnation);
                  } else {
                    retry.failed(failure, () -> revokeAgain(all, index, incarnation));
                  }
                },
                owner);
  }
}

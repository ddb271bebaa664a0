package io.leasehold.client.internal.lock;

import io.leasehold.client.internal.cluster.LeaseContext;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the leases of an {@link Acquisition}.
 *
 * @param ttl null unless each key gets a lease of its own, which ends with it
 * @param next returns a direct future; that of a shared lease may be cancelled
 * @param survivesLoss whether the acquisition starts over when its key or lease is lost
 */
public record LeaseSource(
    @Nullable Duration ttl, Supplier<CompletableFuture<OwnedLease>> next, boolean survivesLoss) {

  /** Returns the source for a caller that depends on one lease. */
  public static LeaseSource only(OwnedLease lease) {
    return new LeaseSource(null, () -> CompletableFuture.completedFuture(lease), false);
  }

  /** Returns the source for a caller that takes whichever lease its session has. */
  public static LeaseSource any(Supplier<CompletableFuture<OwnedLease>> next) {
    return new LeaseSource(null, next, true);
  }

  public static LeaseSource own(LeaseContext leasing, Duration ttl) {
    DeadlineRule.requireTtl(ttl);
    return new LeaseSource(
        ttl,
        () ->
            leasing
                .leases()
                .grantedForLock(ttl)
                .thenApply(lease -> OwnedLease.ofOneLock(leasing, lease)),
        true);
  }
}

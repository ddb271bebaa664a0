package io.leasehold.client;

import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.EnclosingTransactions;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.PendingLock;
import io.leasehold.client.internal.lock.UnguardedLock;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Acquires a lock under a lease of its own, which ends when the lock is released. Stateless. */
final class LeasedLocks {
  private LeasedLocks() {}

  /** Takes a lock within a timeout; with zero, only if it is free now. */
  static Optional<Hold> take(ClientContext core, String name, Duration wait, Duration ttl)
      throws InterruptedException {
    return take(
        core,
        name,
        LockOptions.defaults().ttl(ttl).maxWait(wait.isNegative() ? Duration.ZERO : wait));
  }

  static Optional<Hold> take(ClientContext core, String name, LockOptions options)
      throws InterruptedException {
    Optional<HeldKey> taken =
        Acquisition.startBlocking(
                core,
                options.lock(core, name),
                options.ownLease(core),
                options.beginWait(core.clock()))
            .await();
    taken.ifPresent(UnguardedLock::ofHold);
    return taken.map(Hold::withOwnLease).map(options::limit);
  }

  /** Takes a lock as above, without a thread that waits. */
  static CompletableFuture<Optional<Hold>> takeAsync(
      ClientContext core, String name, Duration wait, Duration ttl) {
    EnclosingTransactions.requireNoneForLock(name);
    PendingLock pending;
    try {
      pending = start(core, name, wait, ttl);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
    CompletableFuture<Optional<HeldKey>> acquired = pending.future();
    CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
    var unusedCancel = result.whenComplete((hold, failure) -> pending.stop());
    var unused =
        acquired.whenCompleteAsync(
            (held, failure) -> {
              if (failure != null) {
                result.completeExceptionally(CallFutures.unwrapped(failure));
              } else if (!result.complete(held.map(Hold::withOwnLease))) {
                // The caller has cancelled it meanwhile.
                held.ifPresent(HeldKey::releaseInBackground);
              }
            },
            core.lockResults());
    return result;
  }

  private static PendingLock start(ClientContext core, String name, Duration wait, Duration ttl) {
    return Acquisition.start(
        core,
        core.lockSpec(WaitQueue.of(name), 0),
        LeaseSource.own(core, ttl),
        WaitTimeout.of(core.clock(), wait));
  }
}

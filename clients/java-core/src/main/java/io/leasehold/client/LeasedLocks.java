package io.leasehold.client;

import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.UnguardedLock;
import java.time.Duration;
import java.util.Optional;

/** Acquires a lock under a lease of its own, which ends when the lock is released. Stateless. */
final class LeasedLocks {
  private LeasedLocks() {}

  /** Takes a lock within a timeout; with zero, only if it is free now. */
  static Optional<Hold> take(LockContext context, String name, Duration wait, Duration ttl)
      throws InterruptedException {
    return take(
        context,
        name,
        LockOptions.defaults().ttl(ttl).maxWait(wait.isNegative() ? Duration.ZERO : wait));
  }

  static Optional<Hold> take(LockContext context, String name, LockOptions options)
      throws InterruptedException {
    Optional<HeldKey> taken =
        Acquisition.startBlocking(
                context,
                options.lock(context.identity(), name),
                options.ownLease(context.leasing()),
                options.beginWait(context.clock()))
            .await();
    taken.ifPresent(UnguardedLock::ofHold);
    return taken.map(Hold::withOwnLease).map(options::limit);
  }
}

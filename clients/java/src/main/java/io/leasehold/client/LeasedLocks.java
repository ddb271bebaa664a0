package io.leasehold.client;

import io.leasehold.client.internal.ClientContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock without a caller-supplied session: grants a dedicated lease, and revokes it when
 * the lock is released. Stateless.
 */
final class LeasedLocks {
  private LeasedLocks() {}

  /** Takes a lock within a timeout; with zero, only if it is free now. */
  static Optional<Hold> take(ClientContext core, String name, Duration wait, Duration ttl)
      throws InterruptedException {
    boolean isToWait = !wait.isZero() && !wait.isNegative();
    WaitTimeout timeout =
        isToWait ? WaitTimeout.of(core.clock(), wait) : WaitTimeout.endless(core.clock());
    Session session = Session.openWithin(core, ttl, timeout);
    if (session == null) {
      return Optional.empty();
    }
    boolean isTaken = false;
    try {
      QueueEntry entry = seek(session, WaitQueue.of(name), isToWait ? timeout : null);
      if (entry == null) {
        return Optional.empty();
      }
      isTaken = true;
      return Optional.of(hold(session, HeldKey.track(session, entry)));
    } finally {
      if (!isTaken) {
        session.closeInBackground();
      }
    }
  }

  private static @Nullable QueueEntry seek(
      Session session, WaitQueue queue, @Nullable WaitTimeout timeout) throws InterruptedException {
    KeptLease lease = session.lease();
    QueueWaiter waiter =
        new QueueWaiter(session, lease, queue, queue.key(lease.id()), withdrawn -> {});
    return timeout == null ? waiter.now() : waiter.within(timeout);
  }

  private static Hold hold(Session session, HeldKey held) {
    return Hold.withOwnLease(
        held,
        isToWarn -> {
          boolean wasHeld = held.release(isToWarn);
          session.closeInBackground();
          return wasHeld;
        });
  }

  /** Takes a lock as above, on a thread of the client that waits for it. */
  static CompletableFuture<Optional<Hold>> takeAsync(
      ClientContext core, String name, Duration wait, Duration ttl) {
    CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
    core.waiting()
        .execute(
            () -> {
              try {
                Optional<Hold> hold = take(core, name, wait, ttl);
                if (!result.complete(hold)) {
                  // The caller has cancelled it meanwhile.
                  hold.ifPresent(Hold::close);
                }
              } catch (InterruptedException | RuntimeException | Error e) {
                boolean unused = result.completeExceptionally(e);
              }
            });
    return result;
  }
}

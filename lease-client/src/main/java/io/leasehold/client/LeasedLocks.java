package io.leasehold.client;

import io.leasehold.client.internal.Foundation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Takes locks in one call, each with a lease of its own that ends with it. Stateless. */
final class LeasedLocks {
  private LeasedLocks() {}

  /** Takes a lock within a timeout; with zero, only if it is free now. */
  static Optional<Hold> take(Foundation core, String name, Duration wait, Duration ttl)
      throws InterruptedException {
    boolean isToWait = !wait.isZero() && !wait.isNegative();
    WaitTimeout patience =
        isToWait ? WaitTimeout.of(core.clock(), wait) : WaitTimeout.endless(core.clock());
    Session session = Session.openWithin(core, ttl, patience);
    if (session == null) {
      return Optional.empty();
    }
    boolean isTaken = false;
    try {
      QueueEntry place = seek(session, WaitQueue.of(name), isToWait ? patience : null);
      if (place == null) {
        return Optional.empty();
      }
      isTaken = true;
      return Optional.of(hold(session, HeldKey.track(session, place)));
    } finally {
      if (!isTaken) {
        session.closeInBackground();
      }
    }
  }

  private static @Nullable QueueEntry seek(
      Session session, WaitQueue line, @Nullable WaitTimeout patience) throws InterruptedException {
    KeptLease lease = session.lease();
    QueueWaiter admission =
        new QueueWaiter(session, lease, line, line.key(lease.id()), withdrawn -> {});
    return patience == null ? admission.now() : admission.within(patience);
  }

  private static Hold hold(Session session, HeldKey held) {
    return Hold.thatMayStay(
        held,
        isToWarn -> {
          boolean wasHeld = held.release(isToWarn);
          session.closeInBackground();
          return wasHeld;
        });
  }

  /** Takes a lock as above, on a thread of the client that waits for it. */
  static CompletableFuture<Optional<Hold>> takeAsync(
      Foundation core, String name, Duration wait, Duration ttl) {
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

package io.leasehold.client;

import io.leasehold.client.internal.ClientContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Acquires one lock without a caller-supplied session, under a dedicated lease that ends when the
 * lock is released. One thread at a time.
 */
final class LeasedLocks {
  private final ClientContext core;
  private final WaitQueue queue;
  private final Duration ttl;
  private final boolean isToWait;
  private final WaitTimeout timeout;

  private LeasedLocks(ClientContext core, String name, Duration wait, Duration ttl) {
    this.core = core;
    this.queue = WaitQueue.of(name);
    this.ttl = ttl;
    this.isToWait = !wait.isZero() && !wait.isNegative();
    this.timeout =
        isToWait ? WaitTimeout.of(core.clock(), wait) : WaitTimeout.endless(core.clock());
  }

  /** Takes a lock within a timeout; with zero, only if it is free now. */
  static Optional<Hold> take(ClientContext core, String name, Duration wait, Duration ttl)
      throws InterruptedException {
    LeasedLocks lock = new LeasedLocks(core, name, wait, ttl);
    return lock.finish(lock.begin());
  }

  /** Takes a lock as above. Only the recipe, and a second lease, need a thread that waits. */
  static CompletableFuture<Optional<Hold>> takeAsync(
      ClientContext core, String name, Duration wait, Duration ttl) {
    CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();
    try {
      new LeasedLocks(core, name, wait, ttl).takeInto(result);
    } catch (RuntimeException e) {
      boolean unused = result.completeExceptionally(e);
    }
    return result;
  }

  private void takeInto(CompletableFuture<Optional<Hold>> result) {
    LeasedAcquire first = begin();
    Runnable finish =
        () -> {
          try {
            Optional<Hold> hold = finish(first);
            if (!result.complete(hold)) {
              // The caller has cancelled it meanwhile.
              hold.ifPresent(Hold::close);
            }
          } catch (InterruptedException | RuntimeException | Error e) {
            boolean unused = result.completeExceptionally(e);
          }
        };
    if (first == null) {
      core.waiting().execute(finish);
      return;
    }
    if (isToWait) {
      Future<?> timer =
          core.owner().executeAt(core.clock().nanoTime() + timeout.leftNanos(), first::stop);
      var unused = first.over().thenRun(() -> timer.cancel(false));
    }
    var unusedCancel = result.whenComplete((hold, failure) -> first.stop());
    var unused = first.over().thenRunAsync(finish, core.waiting());
  }

  /** Sends the acquire; null if the cluster lacks the service. */
  private @Nullable LeasedAcquire begin() {
    return core.locks().isAvailable() ? LeasedAcquire.start(core, queue, ttl, isToWait) : null;
  }

  private Optional<Hold> finish(@Nullable LeasedAcquire first) throws InterruptedException {
    Hold hold = null;
    try {
      hold = await(first);
      return Optional.ofNullable(hold);
    } finally {
      core.lockTimes().waited(timeout.elapsedNanos(), hold != null);
    }
  }

  private @Nullable Hold await(@Nullable LeasedAcquire first) throws InterruptedException {
    if (first != null) {
      Hold hold = first.await(timeout);
      if (hold != null || !first.isToStartOver(timeout)) {
        return hold;
      }
    }
    // The lease is granted on its own, so its TTL counts from the attempt that is answered.
    Session session = Session.openWithin(core, ttl, timeout);
    if (session == null) {
      return null;
    }
    QueueEntry entry = null;
    try {
      QueueWaiter waiter = new QueueWaiter(session, session.lease(), queue, 0, withdrawn -> {});
      entry = waiter.await(timeout, isToWait);
      return entry == null ? null : hold(session, HeldKey.track(session, entry));
    } finally {
      if (entry == null) {
        session.closeInBackground();
      }
    }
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
}

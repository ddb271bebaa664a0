package io.leasehold.client.internal.lock;

import io.leasehold.client.LeaseholdException;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.Scheduler;
import io.leasehold.client.internal.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waits for an {@link Acquisition}, with or without a thread, and stops it at its timeout. */
public final class PendingLock {
  /**
   * How long a caller without the lock waits for the removal of its key, which others then do not
   * meet.
   */
  public static final Duration REMOVAL_MAX = Duration.ofMillis(250);

  private final Scheduler scheduler;
  private final WaitTimeout timeout;
  private final CompletableFuture<Optional<HeldKey>> result;
  private final CompletableFuture<Void> undone;
  private final FirstResponse firstResponse;
  private final Runnable stop;
  private final Supplier<LeaseholdException> whyNot;

  /** Zero once the cluster has shown that it is silent. */
  private volatile Duration removalMax = REMOVAL_MAX;

  PendingLock(
      Scheduler scheduler,
      WaitTimeout timeout,
      CompletableFuture<Optional<HeldKey>> result,
      CompletableFuture<Void> undone,
      FirstResponse firstResponse,
      Runnable stop,
      Supplier<LeaseholdException> whyNot) {
    this.firstResponse = firstResponse;
    this.scheduler = scheduler;
    this.timeout = timeout;
    this.result = result;
    this.undone = undone;
    this.stop = stop;
    this.whyNot = whyNot;
  }

  /** Returns why the result is empty: the lock was busy, or the cluster did not answer. */
  public LeaseholdException whyNot() {
    return whyNot.get();
  }

  /** Ends the wait. A lock that was granted before is still the result. */
  public void stop() {
    stop.run();
  }

  /** Returns the result as a direct future; empty if the wait has ended without the lock. */
  public CompletableFuture<Optional<HeldKey>> future() {
    if (timeout.kind == WaitTimeout.Kind.TIMED) {
      var unused =
          scheduler
              .within(timeout.leftNanos(), result)
              .thenCompose(
                  isInTime ->
                      isInTime ? CompletableFuture.completedFuture(true) : firstResponse.future())
              .thenAccept(this::timeOut);
    }
    return result
        .exceptionally(failure -> Optional.empty())
        .thenCompose(held -> scheduler.within(removalMax.toNanos(), undone))
        .thenCompose(isRemoved -> result);
  }

  /** Blocks until the lock is held or the wait has ended. */
  public Optional<HeldKey> await() throws InterruptedException {
    return awaitOrAbandon(() -> waits() ? WorkScope.await(this::block) : block());
  }

  /** As {@link #await}, but an outside interrupt does not end the wait, and stays set. */
  public Optional<HeldKey> awaitUninterruptibly() {
    return awaitOrAbandon(
        () -> waits() ? WorkScope.awaitUntilStop(this::block) : WorkScope.shield(this::join));
  }

  private boolean waits() {
    return timeout.kind != WaitTimeout.Kind.NONE;
  }

  private <X extends Exception> Optional<HeldKey> awaitOrAbandon(
      WorkScope.Step<Optional<HeldKey>, X> wait) throws X {
    try {
      return wait.run();
    } catch (Exception e) {
      stop();
      var unused = result.thenAccept(held -> held.ifPresent(HeldKey::releaseInBackground));
      throw e;
    } finally {
      if (!undone.isDone()) {
        WorkScope.shield(() -> Waits.await(undone, removalMax));
      }
    }
  }

  private Optional<HeldKey> block() throws InterruptedException {
    try {
      return timeout.kind == WaitTimeout.Kind.TIMED
          ? result.get(timeout.leftNanos(), TimeUnit.NANOSECONDS)
          : result.get();
    } catch (TimeoutException | ExecutionException e) {
      timeOut(firstResponse.await());
      return join();
    }
  }

  private void timeOut(boolean hasResponse) {
    if (!hasResponse) {
      removalMax = Duration.ZERO;
    }
    stop();
  }

  private Optional<HeldKey> join() {
    try {
      return result.join();
    } catch (CompletionException e) {
      throw CallFutures.forCaller(e);
    }
  }
}

package io.leasehold.client;

import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.PendingLock;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes a lock with a lease of its own, runs work under it, and releases it. Serves one call. */
final class LockedCall {

  private record Caller(ClientContext core, String lock, Thread thread) {}

  /** The threads whose work runs now. */
  private static final Set<Caller> WORKING = ConcurrentHashMap.newKeySet();

  private final ClientContext core;
  private final String name;
  private final LockOptions options;
  private final WaitTimeout timeout;

  LockedCall(ClientContext core, String name, LockOptions options) {
    this.core = core;
    this.name = name;
    this.options = options;
    timeout =
        options.maxWait == null
            ? WaitTimeout.endless(core.clock())
            : WaitTimeout.of(core.clock(), options.maxWait);
  }

  /** Runs the work on this thread. */
  @SuppressWarnings("unchecked") // any other checked exception is the work's
  <T, E extends Exception> T run(HeldCall<T, E> work) throws E, InterruptedException {
    Caller caller = new Caller(core, name, Thread.currentThread());
    if (options.maxWait == null && WORKING.contains(caller)) {
      throw new IllegalStateException(
          "this thread holds lock "
              + name
              + " and would wait for itself; pass the Hold on instead");
    }
    Optional<Hold> taken = Optional.empty();
    while (taken.isEmpty()) {
      PendingLock pending = acquire();
      taken = usable(pending.await().orElseThrow(pending::whyNot));
    }
    WORKING.add(caller);
    try (Hold hold = taken.get()) {
      return hold.runUntilRisk(work::call);
    } catch (InterruptedException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw (E) e;
    } finally {
      WORKING.remove(caller);
    }
  }

  private PendingLock acquire() {
    return Acquisition.start(
        core, core.lockSpec(WaitQueue.of(name), 0), LeaseSource.own(core, options.ttl), timeout);
  }

  /**
   * Returns empty, and releases the key, if it was granted at risk, as can happen after an outage.
   */
  private Optional<Hold> usable(HeldKey held) {
    if (held.state() != LeaseState.ALIVE) {
      held.releaseInBackground();
      if (timeout.leftNanos() == 0) {
        throw new UnavailableException(
            "lock " + name + " was granted, but no member renewed it in time", null);
      }
      return Optional.empty();
    }
    Hold hold = Hold.withOwnLease(held);
    return Optional.of(options.maxHold == null ? hold : hold.atMost(options.maxHold));
  }

  /**
   * Starts the work on a thread of the client. The wait ends if the caller completes or cancels the
   * result.
   */
  <T> CompletableFuture<T> runAsync(Function<Hold, ? extends CompletionStage<T>> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    acquireFor(result, hold -> begin(hold, work, result));
    return result;
  }

  private void acquireFor(CompletableFuture<?> result, Consumer<Hold> next) {
    PendingLock pending = acquire();
    var unusedStop = result.whenComplete((value, failure) -> pending.stop());
    var unused =
        pending
            .future()
            .thenApply(held -> usable(held.orElseThrow(pending::whyNot)))
            .whenCompleteAsync(
                (hold, failure) -> {
                  if (failure == null) {
                    hold.ifPresentOrElse(next, () -> acquireFor(result, next));
                  } else {
                    result.completeExceptionally(CallFutures.unwrapped(failure));
                  }
                },
                core.lockResults());
  }

  private <T> void begin(
      Hold hold, Function<Hold, ? extends CompletionStage<T>> work, CompletableFuture<T> result) {
    HeldKey held = hold.held();
    if (result.isDone()) {
      held.releaseInBackground();
      return;
    }
    CompletableFuture<Void> end = new CompletableFuture<>();
    held.addWork(end, thread -> false);
    long mark = held.risks().beginRun();
    var unused =
        CompletableFuture.completedFuture(hold)
            .<T>thenCompose(
                begun -> {
                  held.requireSafe();
                  return Objects.requireNonNull(
                      work.apply(begun), "the work returned null instead of a stage");
                })
            .whenCompleteAsync(
                (value, failure) -> {
                  Throwable cause = failureOf(held, mark, failure);
                  held.endWork(end);
                  hold.close();
                  if (cause == null) {
                    result.complete(value);
                  } else {
                    result.completeExceptionally(cause);
                  }
                },
                core.lockResults());
  }

  /** Returns the loss of the lock if the work was told to stop, and else the work's own failure. */
  private static @Nullable Throwable failureOf(
      HeldKey held, long mark, @Nullable Throwable failure) {
    Throwable own = failure == null ? null : CallFutures.unwrapped(failure);
    if (own instanceof LeaseLostException || (held.risks().mark() == mark && !held.isLost())) {
      return own;
    }
    LeaseLostException lost = held.notSafe("the work was told to stop");
    if (own != null) {
      lost.addSuppressed(own);
    }
    return lost;
  }
}

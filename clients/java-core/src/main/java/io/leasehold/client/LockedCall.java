package io.leasehold.client;

import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.EnclosingTransactions;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.EnclosingWork;
import io.leasehold.client.internal.lock.GuardedWork;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.PendingLock;
import io.leasehold.client.internal.lock.WaitTimeout;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** Takes a lock with a lease of its own, runs work under it, and releases it. Serves one call. */
final class LockedCall {

  private final LockContext context;
  private final String name;
  private final LockOptions options;
  private final WaitTimeout timeout;
  private final EnclosingWork enclosing = EnclosingWork.ofThisThread();

  LockedCall(LockContext context, String name, LockOptions options) {
    this.context = context;
    this.name = name;
    this.options = options;
    timeout = options.beginWait(context.clock());
  }

  /** Runs the work on this thread. */
  @SuppressWarnings("unchecked") // any other checked exception is the work's
  <T, E extends Exception> T run(HeldCall<T, E> work) throws E, InterruptedException {
    Optional<Hold> taken = Optional.empty();
    while (taken.isEmpty()) {
      PendingLock pending =
          Acquisition.startBlocking(
              context,
              options.lock(context.identity(), name),
              options.ownLease(context.leasing()),
              timeout);
      taken = usable(pending.await().orElseThrow(pending::whyNot));
    }

    Hold hold = taken.get();
    try {
      return hold.guard(
          GuardedWork.Kind.OWNS_HOLD,
          own -> {
            own.held().refreshCachedData();
            return FinishedWork.require(work.call(own));
          });
    } catch (InterruptedException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw (E) e;
    } finally {
      hold.giveBack(true);
    }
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
    return Optional.of(options.limit(Hold.withOwnLease(held)));
  }

  /**
   * Starts the work on a thread of the client. The wait ends if the caller completes or cancels the
   * result.
   */
  <T> CompletableFuture<T> runAsync(Function<Hold, ? extends CompletionStage<T>> work) {
    if (options.guardsDatabase) {
      // The caller may wait for the result, and then commit what the work has computed.
      EnclosingTransactions.requireNoneForLock(name);
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    acquireFor(result, hold -> begin(hold, work, result));
    return result;
  }

  private void acquireFor(CompletableFuture<?> result, Consumer<Hold> next) {
    PendingLock pending =
        Acquisition.start(
            context,
            options.lock(context.identity(), name),
            options.ownLease(context.leasing()),
            timeout);
    var unusedStop = result.whenComplete((value, failure) -> pending.stop());
    enclosing.onStop(result, pending::stop);
    var unused =
        pending
            .future()
            .thenApply(
                held -> {
                  if (held.isEmpty()) {
                    enclosing.requireNoStop();
                  }
                  return usable(held.orElseThrow(pending::whyNot));
                })
            .whenCompleteAsync(
                (hold, failure) -> {
                  if (failure == null) {
                    hold.ifPresentOrElse(next, () -> acquireFor(result, next));
                  } else {
                    result.completeExceptionally(CallFutures.unwrapped(failure));
                  }
                },
                context.executors().lockResults());
  }

  /** Fails a stage whose hold is released before the stage completes, as blocking work fails. */
  private static <T> CompletionStage<T> failIfReleasedEarly(Hold hold, CompletionStage<T> stage) {
    CompletableFuture<T> work =
        Objects.requireNonNull(stage, "the work returned null instead of a stage")
            .toCompletableFuture();
    CompletableFuture<Boolean> isEarly = hold.givenBack().thenApply(released -> !work.isDone());
    return work.thenApply(
        value -> {
          if (isEarly.getNow(false)) {
            throw hold.held()
                .notSafe("the work had not ended; to release it, let the work's stage complete");
          }
          return value;
        });
  }

  private <T> void begin(
      Hold hold, Function<Hold, ? extends CompletionStage<T>> work, CompletableFuture<T> result) {
    HeldKey held = hold.held();
    if (result.isDone()) {
      held.releaseInBackground();
      return;
    }
    CompletableFuture<T> outcome =
        GuardedWork.start(held, enclosing, () -> failIfReleasedEarly(hold, work.apply(hold)));
    var unused =
        outcome
            .handle((value, failure) -> true)
            .thenCompose(ended -> hold.leave())
            .thenCompose(wasHeld -> outcome)
            .whenCompleteAsync(
                (value, failure) -> {
                  if (failure == null) {
                    result.complete(value);
                  } else {
                    result.completeExceptionally(CallFutures.unwrapped(failure));
                  }
                },
                context.executors().lockResults());
  }
}

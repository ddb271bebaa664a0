package io.leasehold.client.internal;

import io.leasehold.client.CallInterruptedException;
import io.leasehold.client.LeaseholdException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

/**
 * Waits for an RPC's future in the blocking API, or completes it on an executor, where callbacks
 * may block.
 */
public final class CallFutures {
  private CallFutures() {}

  /** Waits for a call, which enforces its own timeout. */
  public static <A> A await(CompletableFuture<A> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallInterruptedException(e);
    } catch (ExecutionException e) {
      throw forCaller(e);
    }
  }

  /** Returns the cause of a future's exception, with the caller's stack beside its own. */
  public static RuntimeException forCaller(Exception wrapper) {
    if (wrapper.getCause() instanceof LeaseholdException failure) {
      failure.addSuppressed(new Throwable("called from"));
      return failure;
    }
    return new IllegalStateException(wrapper.getCause());
  }

  /** Completes a call on an executor, where its callbacks may block. */
  public static <A> CompletableFuture<A> on(Executor executor, CompletableFuture<A> raw) {
    CompletableFuture<A> handed = new CompletableFuture<>();
    var unused =
        raw.whenCompleteAsync(
            (answer, failure) -> {
              if (failure == null) {
                handed.complete(answer);
              } else {
                handed.completeExceptionally(unwrapped(failure));
              }
            },
            executor);
    return handed;
  }

  /** Returns the failure that a dependent future has wrapped. */
  public static Throwable unwrapped(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}

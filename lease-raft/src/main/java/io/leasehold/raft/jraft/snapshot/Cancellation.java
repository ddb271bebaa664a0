package io.leasehold.raft.jraft.snapshot;

import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Aborts the waits of a snapshot download when another thread calls {@link #cancel}. */
final class Cancellation {
  private volatile boolean isCancelled;
  private volatile @Nullable CompletableFuture<?> awaited;

  /** Ends all waiting, now and later. Any thread. */
  void cancel() {
    isCancelled = true;
    CompletableFuture<?> current = awaited;
    if (current != null) {
      current.cancel(false);
    }
  }

  /**
   * Returns the result of {@code future}.
   *
   * @throws CancellationException when cancelled before or meanwhile
   */
  <T> T await(CompletableFuture<T> future) throws IOException {
    awaited = future;
    if (isCancelled) {
      throw new CancellationException();
    }
    try {
      return future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw new IOException(e.getCause());
    }
  }

  /** Waits, unless cancelled before or meanwhile. */
  void pause(long millis) {
    CompletableFuture<Void> never = new CompletableFuture<>();
    awaited = never;
    if (isCancelled) {
      throw new CancellationException();
    }
    try {
      never.get(millis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
    throw new CancellationException();
  }
}

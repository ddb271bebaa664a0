package io.leasehold.server.lock;

import io.grpc.Status;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Defines the operations on keys that locks and elections use. Any thread; nothing blocks. Futures
 * complete on any thread. They fail with a {@link io.grpc.StatusRuntimeException} that carries the
 * status for the client.
 */
public interface KeyAccess {
  /** Runs a transaction and answers once this member has applied it. */
  default CompletableFuture<Outcome.Transacted> transact(Transaction txn) {
    return transact(txn, outcome -> {});
  }

  /** The same, with a callback that runs on the apply thread first. */
  CompletableFuture<Outcome.Transacted> transact(
      Transaction txn, Consumer<Outcome.Transacted> applied);

  LockClaims claims();

  /** Returns why the client may not read a range now; null if it may. */
  @Nullable Status readRefusal(KeyBounds range);

  /**
   * Reads from a view that has everything that was committed before the call.
   *
   * @param range the keys to read
   */
  @SuppressWarnings("FutureReturnValueIgnored") // thenCompose uses the inner future.
  default <T> CompletableFuture<T> read(KeyBounds range, Function<KeyView, T> reading) {
    return read(view ->
            Optional.ofNullable(readRefusal(range))
                .map(why -> CompletableFuture.<T>failedFuture(why.asRuntimeException()))
                .orElseGet(() -> CompletableFuture.completedFuture(reading.apply(view))))
        .thenCompose(result -> result);
  }

  /** The same for a reading that checks the permissions itself, by {@link #readRefusal}. */
  <T> CompletableFuture<T> read(Function<KeyView, T> reading);

  /** Grants a lease with a cluster-chosen ID, and returns the ID. */
  CompletableFuture<Long> grant(long ttlSeconds);

  /**
   * Reports each revision from {@code firstRevision} on that changes a key in the ranges,
   * separately for each range.
   *
   * @return close it to cancel; one more callback may still arrive
   */
  Watching watch(List<KeyBounds> ranges, long firstRevision, Watcher watcher);

  /** Receives changes, one revision at a time, in order. Must not block. */
  interface Watcher {
    void changed(long revision, List<KeyEvent> events);

    /**
     * Called when the watch ends.
     *
     * @param why OUT_OF_RANGE if history was compacted; only then is it useful to read and watch
     *     again
     */
    void ended(Status why);
  }

  /** An active watch; closing it cancels the watch. */
  interface Watching extends AutoCloseable {
    @Override
    void close();
  }
}

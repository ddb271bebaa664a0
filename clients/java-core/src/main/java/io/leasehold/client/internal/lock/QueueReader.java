package io.leasehold.client.internal.lock;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.Operation.Order;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.internal.grpc.GrpcKeyValue;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Reads the place of one key in its queue, linearizably. Any thread; futures are direct. */
record QueueReader(GrpcKeyValue keys, WaitQueue queue, Bytes key, long token) {
  /** Factor by which the read limit grows when keys of nested names hide the competing entries. */
  private static final long READ_GROWTH = 64;

  /**
   * Holds the competing keys ahead, as of a revision; only the last if the queue has one permit.
   */
  record Ahead(List<Bytes> keys, long revision) {}

  CompletableFuture<Ahead> ahead() {
    return ahead(queue.permits() == 1 ? 1 : 0);
  }

  private CompletableFuture<Ahead> ahead(long limit) {
    Read older = Read.of(queue.range()).createdBefore(token).order(Order.NEWEST_FIRST);
    return keys.found(older.limit(limit))
        .thenCompose(
            found -> {
              List<Bytes> rivals =
                  found.entries().stream()
                      .map(KeyEntry::key)
                      .filter(queue::isRival)
                      .limit(limit == 0 ? Long.MAX_VALUE : 1)
                      .toList();
              boolean mayBeHidden =
                  rivals.isEmpty() && limit != 0 && found.entries().size() == limit;
              return mayBeHidden
                  ? ahead(limit * READ_GROWTH)
                  : CompletableFuture.completedFuture(new Ahead(rivals, found.revision()));
            });
  }

  boolean admits(Ahead ahead) {
    return ahead.keys().size() < queue.permits();
  }

  /** Returns the revision of a read that finds the key with its token; empty if it is gone. */
  CompletableFuture<OptionalLong> existsAt() {
    return keys.found(Read.of(KeyRange.of(key)))
        .thenApply(
            found ->
                found.entries().stream().anyMatch(one -> one.createRevision() == token)
                    ? OptionalLong.of(found.revision())
                    : OptionalLong.empty());
  }

  /** As {@link #existsAt}; also empty if the key does not hold the lock. */
  CompletableFuture<OptionalLong> heldAt() {
    return existsAt()
        .thenCombine(ahead(), (revision, ahead) -> admits(ahead) ? revision : OptionalLong.empty());
  }
}

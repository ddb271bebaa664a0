package io.leasehold.client.internal.lock;

import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.Operation.Order;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.internal.grpc.GrpcKeyValue;
import io.leasehold.client.internal.protocol.LockKey;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.protocol.WaitQueue.Mode;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Reads the place of one key in its queue, linearizably. Any thread; futures are direct. */
record QueueReader(GrpcKeyValue keys, WaitQueue queue, Bytes key, long token) {
  /** Factor by which the read limit grows when other keys hide the competing entries. */
  private static final long READ_GROWTH = 64;

  /**
   * Holds the competing keys ahead, as of a revision; only the last if the queue has one permit.
   */
  record Ahead(List<LockKey> keys, long revision) {}

  CompletableFuture<Ahead> ahead() {
    return ahead(queue.range(), any -> true, queue.permits() == 1 ? 1 : 0);
  }

  private CompletableFuture<Ahead> ahead(KeyRange range, Predicate<Mode> counts, long limit) {
    Read older = Read.of(range).createdBefore(token).order(Order.NEWEST_FIRST);
    return keys.found(older.limit(limit))
        .thenCompose(
            found -> {
              List<LockKey> rivals =
                  found.entries().stream()
                      .flatMap(entry -> LockKey.of(queue.name(), entry).stream())
                      .filter(
                          one -> counts.test(one.mode()) && queue.permitsTakenBy(one.mode()) > 0)
                      .limit(limit == 0 ? Long.MAX_VALUE : 1)
                      .toList();
              boolean mayBeHidden =
                  rivals.isEmpty() && limit != 0 && found.entries().size() == limit;
              return mayBeHidden
                  ? ahead(range, counts, limit * READ_GROWTH)
                  : CompletableFuture.completedFuture(new Ahead(rivals, found.revision()));
            });
  }

  boolean admits(Ahead ahead) {
    return ahead.keys().stream().mapToLong(one -> queue.permitsTakenBy(one.mode())).sum()
        < queue.permits();
  }

  /** Returns the revision of a read that finds the key with its token; empty if it is gone. */
  CompletableFuture<OptionalLong> existsAt() {
    return keys.found(Read.of(KeyRange.of(key)))
        .thenApply(
            found ->
                found.entries().stream()
                        .anyMatch(
                            one ->
                                one.createRevision() == token
                                    && LockKey.of(queue.name(), one).isPresent())
                    ? OptionalLong.of(found.revision())
                    : OptionalLong.empty());
  }

  /**
   * As {@link #existsAt}, for a key that was granted; also empty if older keys show that it cannot
   * hold. A member of the former release keeps read-write locks apart from the others, and its
   * holders keep their locks, so this test is that of the former release.
   */
  CompletableFuture<OptionalLong> heldAt() {
    boolean isReadWrite = isReadWrite(queue.mode());
    Bytes writers = new WaitQueue(queue.name(), Mode.WRITE, 1).own();
    // A reader's user may read only the keys of writers, and a writer's those of both.
    KeyRange range =
        isReadWrite
            ? new KeyRange(
                queue.mode() == Mode.READ
                    ? writers
                    : new WaitQueue(queue.name(), Mode.READ, 1).own(),
                writers.prefixEnd())
            : queue.range();
    return existsAt()
        .thenCombine(
            ahead(range, older -> isReadWrite(older) == isReadWrite, queue.permits() == 1 ? 1 : 0),
            (revision, ahead) ->
                ahead.keys().size() < queue.permits() ? revision : OptionalLong.empty());
  }

  private static boolean isReadWrite(Mode mode) {
    return mode == Mode.READ || mode == Mode.WRITE;
  }
}

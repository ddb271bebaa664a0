package io.leasehold.client;

import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Order;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.internal.grpc.GrpcKeyValue;
import io.leasehold.client.internal.protocol.LockKey;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.util.List;
import java.util.Optional;

/** Finds the holder of a lock, and breaks locks. Stateless. */
final class LockHolders {
  /** Factor by which the read limit grows when other keys hide the holder. */
  private static final long READ_GROWTH = 64;

  private LockHolders() {}

  static Optional<LockHolder> find(GrpcKeyValue keys, String lock) {
    return oldest(keys, lock).map(key -> LockHolder.of(key.entry()));
  }

  private static Optional<LockKey> oldest(GrpcKeyValue keys, String lock) {
    WaitQueue queue = WaitQueue.of(lock);
    Read oldest = Read.of(queue.range()).order(Order.OLDEST_FIRST);
    long limit = 1;
    while (true) {
      List<KeyEntry> found = keys.read(oldest.limit(limit)).entries();
      Optional<LockKey> first =
          found.stream().flatMap(entry -> LockKey.of(queue.name(), entry).stream()).findFirst();
      if (first.isPresent() || found.size() < limit) {
        return first;
      }
      limit *= READ_GROWTH;
    }
  }

  /** Deletes the holder's key; false if there is no holder. */
  static boolean breakLock(GrpcKeyValue keys, String lock) {
    Optional<LockKey> holder = oldest(keys, lock);
    if (holder.isEmpty()) {
      return false;
    }
    Bytes key = holder.get().entry().key();
    if (holder.get().isInDoubt()) {
      throw new IllegalStateException(
          "lock %s is blocked by the key %s, which may not be a lock's; look at that key, and delete it yourself if it is"
              .formatted(lock, key));
    }
    // If the lock changes hands meanwhile, the next holder keeps it.
    return keys.commit(
            Txn.when(Condition.createdAt(key, holder.get().entry().createRevision()))
                .then(new Delete(KeyRange.of(key)))
                .repeatable())
        .succeeded();
  }
}

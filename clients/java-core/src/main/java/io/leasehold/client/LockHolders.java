package io.leasehold.client;

import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Order;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.internal.grpc.GrpcKeyValue;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.util.List;
import java.util.Optional;

/** Finds the holder of a lock, and breaks locks. Stateless. */
final class LockHolders {
  /** Factor by which the read limit grows when keys of nested lock names hide the holder. */
  private static final long READ_GROWTH = 64;

  private LockHolders() {}

  static Optional<LockHolder> find(GrpcKeyValue keys, String lock) {
    WaitQueue queue = WaitQueue.of(lock);
    Read oldest = Read.of(queue.range()).order(Order.OLDEST_FIRST);
    long limit = 1;
    while (true) {
      List<KeyEntry> found = keys.read(oldest.limit(limit)).entries();
      Optional<KeyEntry> first =
          found.stream().filter(entry -> queue.isRival(entry.key())).findFirst();
      if (first.isPresent() || found.size() < limit) {
        return first.map(LockHolder::of);
      }
      limit *= READ_GROWTH;
    }
  }

  /** Deletes the holder's key; false if there is no holder. */
  static boolean breakLock(GrpcKeyValue keys, String lock) {
    Optional<LockHolder> holder = find(keys, lock);
    if (holder.isEmpty()) {
      return false;
    }
    Bytes key = holder.get().key();
    // If the lock changes hands meanwhile, the next holder keeps it.
    return keys.commit(
            Txn.when(Condition.createdAt(key, holder.get().fencingToken()))
                .then(new Delete(KeyRange.of(key)))
                .repeatable())
        .succeeded();
  }
}

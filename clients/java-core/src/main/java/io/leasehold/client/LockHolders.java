package io.leasehold.client;

import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Order;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.internal.grpc.GrpcKeyValue;
import io.leasehold.client.internal.protocol.LockKey;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.internal.protocol.WaitQueue.Mode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the holders of locks, and breaks locks. Stateless. */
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

  /** Lists the locks whose names begin with a prefix, by one read. */
  static List<HeldLock> list(KeyValue keys, String prefix) {
    Bytes first = Bytes.of(prefix);
    Map<Bytes, List<LockKey>> queues = new TreeMap<>();
    for (KeyEntry entry : keys.read(Read.of(KeyRange.prefix(first))).entries()) {
      LockKey.nameOf(entry)
          .filter(name -> name.startsWith(first))
          .ifPresent(
              name ->
                  queues
                      .computeIfAbsent(name, any -> new ArrayList<>())
                      .add(LockKey.of(name, entry).orElseThrow()));
    }
    return queues.entrySet().stream().map(one -> describe(one.getKey(), one.getValue())).toList();
  }

  private static HeldLock describe(Bytes name, List<LockKey> keys) {
    List<LockKey> queue =
        keys.stream()
            .sorted(Comparator.comparingLong(key -> key.entry().createRevision()))
            .toList();
    Mode mode = queue.get(0).mode();
    boolean isShared = mode == Mode.READ || mode == Mode.PERMIT;
    int headSize = isShared ? (int) queue.stream().takeWhile(key -> key.mode() == mode).count() : 1;
    List<LockHolder> all = queue.stream().map(key -> LockHolder.of(key.entry())).toList();
    List<LockHolder> head = all.subList(0, headSize);
    List<LockHolder> waiters = all.subList(headSize, all.size());
    return mode == Mode.PERMIT
        ? new HeldLock(name.text(), List.of(), waiters, head)
        : new HeldLock(name.text(), head, waiters, List.of());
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
    keys.commit(
        Txn.when(Condition.createdAt(key, holder.get().entry().createRevision()))
            .then(new Delete(KeyRange.of(key)))
            .repeatable());
    // The condition also fails if an attempt whose answer was lost has deleted the key.
    return true;
  }
}

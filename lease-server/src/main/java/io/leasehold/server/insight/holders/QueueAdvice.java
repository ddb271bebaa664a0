package io.leasehold.server.insight.holders;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.LockKey;
import java.nio.charset.StandardCharsets;

/** Describes keys that stall a lock although they are not meant to, and what to do. Stateless. */
final class QueueAdvice {
  private QueueAdvice() {}

  static String problem(LockQueue.Blocked blocked) {
    ForeignKeys.Key by = blocked.by();
    String name = text(blocked.waiter().role().name());
    return "%s %s the key %s, which %s, because %s for every older key under %s/"
        .formatted(
            blocked.waiter().name(),
            blocked.waiter().role().mode() == LockKey.Kind.PERMIT
                ? "has one permit fewer while there is"
                : "waits for",
            text(by.key()),
            by.isOfNestedLock()
                ? "belongs to another lock"
                : "is not part of " + name + (by.leaseId() == 0 ? " and has no lease" : ""),
            blocked.isRecipe()
                ? "etcd's lock recipe waits"
                : "until all members run 0.7, a lock waits",
            name);
  }

  static String remedy(LockQueue.Blocked blocked) {
    return blocked.by().isOfNestedLock()
        ? "use names that are not nested, if the two locks are meant to be independent"
        : "move that key out of %s/, or delete it if it is not needed"
            .formatted(text(blocked.waiter().role().name()));
  }

  static String doubt(LeasedKey key) {
    return "The key %s counts as part of %s, because it may have been moved from another lease. If it is an application's own key, move it out of %s/."
        .formatted(text(key.key().key()), text(key.role().name()), text(key.role().name()));
  }

  private static String text(ByteArray bytes) {
    return new String(bytes.array(), StandardCharsets.UTF_8);
  }
}

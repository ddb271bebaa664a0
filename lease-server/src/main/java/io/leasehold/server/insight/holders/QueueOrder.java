package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;
import java.util.ArrayList;
import java.util.List;

/**
 * Separates the holders of a lock from its waiters, by the order of their fencing tokens.
 * Stateless.
 */
final class QueueOrder {
  private QueueOrder() {}

  /** Returns how many entries at the end of a queue wait; 0 for a kind that has no known order. */
  static int waiting(HoldKind kind, List<LeasedKey> queue) {
    long sharing = queue.stream().takeWhile(leased -> !isExclusive(kind, leased)).count();
    return (int) Math.max(0, queue.size() - Math.max(1, sharing));
  }

  /**
   * Leaves out the ends of waiters: entries that ended while an older one excluded them.
   *
   * @param ends the newest first
   */
  static List<LeasedKey.End> formerHolders(
      HoldKind kind, List<LeasedKey> queue, List<LeasedKey.End> ends) {
    long oldest = queue.isEmpty() ? Long.MAX_VALUE : queue.get(0).token();
    long oldestExclusive =
        queue.stream()
            .filter(leased -> isExclusive(kind, leased))
            .mapToLong(LeasedKey::token)
            .findFirst()
            .orElse(Long.MAX_VALUE);
    List<LeasedKey.End> holders = new ArrayList<>();
    for (LeasedKey.End end : ends) {
      long token = end.leased().token();
      if (token == 0) {
        holders.add(end);
        continue;
      }
      boolean isExclusive = isExclusive(kind, end.leased());
      if (token < (isExclusive ? oldest : oldestExclusive)) {
        holders.add(end);
      }
      oldest = Math.min(oldest, token);
      oldestExclusive = isExclusive ? Math.min(oldestExclusive, token) : oldestExclusive;
    }
    return holders;
  }

  /** Returns whether a leased key excludes all others of its name. */
  static boolean isExclusive(HoldKind kind, LeasedKey leased) {
    return KeyRole.isQueue(kind)
        || (kind == HoldKind.READ_WRITE_LOCK && KeyRole.isOfWriter(leased.key().key()));
  }
}

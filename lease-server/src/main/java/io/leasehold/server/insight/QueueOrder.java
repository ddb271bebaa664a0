package io.leasehold.server.insight;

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
  static int waiting(HoldKind kind, List<LeaseHold> queue) {
    long sharing = queue.stream().takeWhile(held -> !isExclusive(kind, held)).count();
    return (int) Math.max(0, queue.size() - Math.max(1, sharing));
  }

  /**
   * Leaves out the ends of waiters: entries that ended while an older one excluded them.
   *
   * @param ends the newest first
   */
  static List<LeaseHold.End> formerHolders(
      HoldKind kind, List<LeaseHold> queue, List<LeaseHold.End> ends) {
    long oldest = queue.isEmpty() ? Long.MAX_VALUE : queue.get(0).token();
    long oldestExclusive =
        queue.stream()
            .filter(held -> isExclusive(kind, held))
            .mapToLong(LeaseHold::token)
            .findFirst()
            .orElse(Long.MAX_VALUE);
    List<LeaseHold.End> holders = new ArrayList<>();
    for (LeaseHold.End end : ends) {
      long token = end.held().token();
      if (token == 0) {
        holders.add(end);
        continue;
      }
      boolean isExclusive = isExclusive(kind, end.held());
      if (token < (isExclusive ? oldest : oldestExclusive)) {
        holders.add(end);
      }
      oldest = Math.min(oldest, token);
      oldestExclusive = isExclusive ? Math.min(oldestExclusive, token) : oldestExclusive;
    }
    return holders;
  }

  /** Returns whether a hold excludes all others of its name. */
  static boolean isExclusive(HoldKind kind, LeaseHold held) {
    return KeyRole.isQueue(kind)
        || (kind == HoldKind.READ_WRITE_LOCK && KeyRole.isOfWriter(held.key().key()));
  }
}

package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;
import java.util.List;

/**
 * Lists the current and past holders that one member found for a name, a key or a lease.
 *
 * @param subject as requested
 * @param name the subject, or the lock or election that it is a key of
 * @param queue current leased keys, in queue order; for a lease, its keys
 * @param ends previous holders, newest first
 */
record WhySubject(
    String subject,
    String name,
    HoldKind kind,
    boolean isLease,
    Coverage coverage,
    List<LeasedKey> queue,
    List<LeasedKey.End> ends) {
  /** Whether the queue has all leased keys, and if not, why. */
  enum Coverage {
    COMPLETE,
    /** The user may not read all keys. */
    RESTRICTED,
    TOO_MANY_KEYS
  }

  /** Returns whether nothing about the subject was found. */
  boolean isUnknown() {
    return queue.isEmpty() && ends.stream().allMatch(LeasedKey.End::isRestore);
  }

  int waiting() {
    return QueueOrder.waiting(kind, queue);
  }
}

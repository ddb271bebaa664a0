package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists the current and past holders that one member found for a name, a key or a lease.
 *
 * @param subject as requested
 * @param name the subject, or the lock or election that it is a key of
 * @param queue the holders and then the waiters; the instances of a service; or the keys of a lease
 * @param ends previous holders, newest first
 * @param surroundings what else affects a lock or election
 */
record WhySubject(
    String subject,
    String name,
    HoldKind kind,
    boolean isLease,
    Coverage coverage,
    List<LeasedKey> queue,
    List<LeasedKey.End> ends,
    Surroundings surroundings) {
  /**
   * Describes what affects a lock besides its own keys.
   *
   * @param instances the number of other leased keys of its name
   */
  record Surroundings(WaitRule rule, LockQueue.@Nullable Blocked blocked, int instances) {
    static final Surroundings NONE = new Surroundings(WaitRule.ONE_QUEUE, null, 0);
  }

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
    return (int) queue.stream().filter(LeasedKey::isWaiting).count();
  }
}

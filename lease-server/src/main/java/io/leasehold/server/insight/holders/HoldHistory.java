package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.Hold;
import io.leasehold.core.key.LockKey.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Derives from the ended keys of a lock which of them held it, and when each holder acquired it.
 * The event log records only when a key joined the queue and when it left. Immutable.
 *
 * @param ends of holders and waiters, and restores; the newest first
 * @param isCut whether earlier ends are on record, and were not read
 */
record HoldHistory(WaitRule rule, List<LeasedKey.End> ends, boolean isCut) {
  /**
   * Returns the latest ends with their states, without those of keys that only waited.
   *
   * @param queue the current keys of the lock
   * @param wasBlocked whether a key waited for one outside the queue, given whether its client may
   *     follow etcd's recipe
   */
  List<LeasedKey.End> formerHolders(
      List<LeasedKey> queue, BiPredicate<LeasedKey, Boolean> wasBlocked, int most) {
    // The least token of each kind among the keys that outlived the ends in hand.
    Map<Kind, Long> oldest = new EnumMap<>(Kind.class);
    queue.forEach(key -> oldest.merge(key.role().rivalKind(), key.token(), Math::min));
    List<LeasedKey.End> holders = new ArrayList<>();
    int counted = 0;
    for (int i = 0; i < ends.size() && holders.size() < most; i++) {
      LeasedKey.End end = ends.get(i);
      // No client can have learned of a lock that it gained and lost in one log entry.
      while (counted < ends.size() && (counted <= i || isOneEntry(ends.get(counted), end))) {
        LeasedKey other = ends.get(counted++).leased();
        if (other.token() != 0) {
          oldest.merge(other.role().rivalKind(), other.token(), Math::min);
        }
      }
      Hold.State state =
          end.isRestore() ? Hold.State.STATE_UNSPECIFIED : state(end, oldest, wasBlocked);
      if (state != Hold.State.WAITING) {
        long acquired = state == Hold.State.HOLDING ? acquiredMillis(end.leased()) : 0;
        holders.add(end.of(end.leased().in(state, acquired)));
      }
    }
    return holders;
  }

  /** When the event log is trimmed, the ends of many entries share the index of one record. */
  private static boolean isOneEntry(LeasedKey.End one, LeasedKey.End other) {
    return one.entry() == other.entry() && one.millis() == other.millis();
  }

  private Hold.State state(
      LeasedKey.End end, Map<Kind, Long> oldest, BiPredicate<LeasedKey, Boolean> wasBlocked) {
    LeasedKey leased = end.leased();
    if (leased.token() == 0) {
      return Hold.State.HOLDING_OR_WAITING;
    }
    Set<Kind> older = EnumSet.noneOf(Kind.class);
    oldest.forEach(
        (kind, token) -> {
          if (token < leased.token()) {
            older.add(kind);
          }
        });
    Hold.State state = rule.state(leased.role().rivalKind(), older);
    // An end does not record the key's attempt, but only our clients describe themselves.
    boolean mayBeRecipe =
        !end.wasReleased()
            && !leased.holder().isForOneLock()
            && leased.holder().description().isEmpty();
    return state == Hold.State.HOLDING && wasBlocked.test(leased, mayBeRecipe)
        ? Hold.State.HOLDING_OR_WAITING
        : state;
  }

  /** Returns when a current or former holder acquired the lock; 0 if that is not known. */
  long acquiredMillis(LeasedKey holder) {
    Map<Kind, Long> olderEnds = new EnumMap<>(Kind.class);
    for (LeasedKey.End end : ends) {
      if (end.leased().token() != 0 && end.leased().token() < holder.token()) {
        olderEnds.merge(end.leased().role().rivalKind(), end.millis(), Math::max);
      }
    }
    long acquired = rule.acquiredMillis(holder, olderEnds);
    return isCut && !ends.isEmpty() && acquired < ends.get(ends.size() - 1).millis() ? 0 : acquired;
  }
}

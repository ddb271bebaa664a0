package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.core.key.LockKey;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts the leased keys of one queue or service in any order, in constant memory. One thread. */
final class NameTally {
  /** Names that one query counts. Further ones are ignored, so that memory is bounded. */
  static final int NAMES_MAX = 100_000;

  /** Orders by contenders, most first, and then by name. */
  static final Comparator<Map.Entry<GroupId, NameTally>> BY_WAITERS =
      Comparator.<Map.Entry<GroupId, NameTally>>comparingInt(
              entry -> -entry.getValue().contenders())
          .thenComparing(Map.Entry.comparingByKey());

  private static final long NONE = Long.MAX_VALUE;

  private int keys;

  /** A bit for the number of each {@link HoldKind}. */
  private int kinds;

  private HoldKind headKind = HoldKind.HOLD_KIND_UNSPECIFIED;
  private LockKey.@Nullable Kind headMode;
  private boolean hasHeadAttempt;
  private long headToken = NONE;
  private long headMillis;
  private long waiterToken = NONE;
  private long waiterMillis;

  void add(LeasedKey leased) {
    KeyRole role = leased.role();
    keys++;
    kinds |= 1 << role.kind().getNumber();
    // An earlier cluster version excludes fewer pairs, so no waiter is missed there.
    boolean conflicts =
        headMode != null
            && role.isRival()
            && WaitRule.ONE_QUEUE.excludes(headMode, role.rivalKind());
    if (leased.token() >= headToken) {
      if (conflicts) {
        addWaiter(role.kind(), leased.token(), leased.key().sinceMillis());
      }
      return;
    }
    if (conflicts) {
      addWaiter(headKind, headToken, headMillis);
    }
    headKind = role.kind();
    headMode = role.mode();
    hasHeadAttempt = leased.key().attempt() != 0;
    headToken = leased.token();
    headMillis = leased.key().sinceMillis();
  }

  /** The standby candidates of an election are meant to wait, and do not count. */
  private void addWaiter(HoldKind kind, long token, long millis) {
    if (kind != HoldKind.ELECTION && token < waiterToken) {
      waiterToken = token;
      waiterMillis = millis;
    }
  }

  int keys() {
    return keys;
  }

  /** Returns the kind of the oldest key. */
  HoldKind kind() {
    return headKind;
  }

  boolean has(HoldKind kind) {
    return kind != HoldKind.UNRECOGNIZED && (kinds & (1 << kind.getNumber())) != 0;
  }

  /** Returns how many clients compete with the first for a lock; 0 if none of them waits. */
  int contenders() {
    return waiterToken == NONE ? 0 : keys - 1;
  }

  /** Returns when the first waiter joined the queue; 0 if there is none, or if unknown. */
  long waiterMillis() {
    return waiterMillis;
  }

  /** Returns when the oldest key joined the queue; 0 if unknown. */
  long headMillis() {
    return headMillis;
  }

  /** Returns whether the oldest key may be waiting for a key outside the queue. */
  boolean mayBeBlocked(WaitRule rule) {
    return headMode != null && (rule == WaitRule.BY_PREFIX || !hasHeadAttempt);
  }
}

package io.leasehold.server.insight;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Counts the holds of one name, and keeps the first few of its queue. One thread. */
final class HoldGroup {
  /** Maximum holds reported per name. */
  static final int HOLDS_MAX = 20;

  private final HoldKind kind;

  /** At most twice as many as are reported. */
  private final List<LeaseHold> holds = new ArrayList<>();

  private int count;

  private HoldGroup(HoldKind kind) {
    this.kind = kind;
  }

  /** Adds a hold to the group of its name. */
  static void add(Map<ByteArray, HoldGroup> groups, KeyRole role, LeaseHold held) {
    HoldGroup group = groups.computeIfAbsent(role.name(), name -> new HoldGroup(role.kind()));
    group.count++;
    group.holds.add(held);
    if (group.holds.size() > 2 * HOLDS_MAX) {
      group.keepFirst();
    }
  }

  /** Groups all holds of a name, which are in queue order. */
  static HoldGroup of(KeyReadTransaction view, List<LeaseHold> holds) {
    HoldGroup group = new HoldGroup(CurrentHolds.roleOf(holds.get(0)).kind());
    group.count = holds.size();
    holds.stream()
        .limit(HOLDS_MAX)
        .forEach(held -> group.holds.add(CurrentHolds.withTime(view, held)));
    return group;
  }

  HoldKind kind() {
    return kind;
  }

  int count() {
    return count;
  }

  /** Returns the first holds, in queue order. */
  List<LeaseHold> first() {
    keepFirst();
    return holds;
  }

  private void keepFirst() {
    holds.sort(Comparator.comparingLong(LeaseHold::token));
    if (holds.size() > HOLDS_MAX) {
      holds.subList(HOLDS_MAX, holds.size()).clear();
    }
  }
}

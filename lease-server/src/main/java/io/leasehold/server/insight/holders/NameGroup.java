package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Counts the leased keys of one name, and keeps the first few of its queue. One thread. */
final class NameGroup {
  /** Maximum leased keys reported per name. */
  static final int LISTED_MAX = 20;

  private final HoldKind kind;

  /** At most twice as many as are reported. */
  private final List<LeasedKey> keys = new ArrayList<>();

  private int count;

  private NameGroup(HoldKind kind) {
    this.kind = kind;
  }

  /** Adds a leased key to the group of its name. */
  static void add(Map<ByteArray, NameGroup> groups, KeyRole role, LeasedKey leased) {
    NameGroup group = groups.computeIfAbsent(role.name(), name -> new NameGroup(role.kind()));
    group.count++;
    group.keys.add(leased);
    if (group.keys.size() > 2 * LISTED_MAX) {
      group.keepFirst();
    }
  }

  /** Groups all leased keys of a name, which are in queue order. */
  static NameGroup of(KeyReadTransaction view, List<LeasedKey> keys) {
    NameGroup group = new NameGroup(CurrentKeys.roleOf(keys.get(0)).kind());
    group.count = keys.size();
    keys.stream()
        .limit(LISTED_MAX)
        .forEach(leased -> group.keys.add(CurrentKeys.withTime(view, leased)));
    return group;
  }

  HoldKind kind() {
    return kind;
  }

  int count() {
    return count;
  }

  /** Returns the first leased keys, in queue order. */
  List<LeasedKey> first() {
    keepFirst();
    return keys;
  }

  private void keepFirst() {
    keys.sort(Comparator.comparingLong(LeasedKey::token));
    if (keys.size() > LISTED_MAX) {
      keys.subList(LISTED_MAX, keys.size()).clear();
    }
  }
}

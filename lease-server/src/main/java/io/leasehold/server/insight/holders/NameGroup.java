package io.leasehold.server.insight.holders;

import io.leasehold.core.key.KeyReadTransaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts the leased keys of one queue or service, and keeps the oldest few. One thread. */
final class NameGroup {
  /** Maximum leased keys reported per name. */
  static final int LISTED_MAX = 20;

  private final GroupId id;
  private final NameTally tally = new NameTally();

  /** At most twice as many as are reported. */
  private final List<LeasedKey> keys = new ArrayList<>();

  private @Nullable ForeignKeys foreign;

  NameGroup(GroupId id) {
    this.id = id;
  }

  /** Groups the keys that were read below a name. */
  static NameGroup of(KeyReadTransaction view, GroupId id, CurrentKeys.Keys read) {
    NameGroup group = new NameGroup(id);
    (id.isService() ? read.instances() : read.rivals()).forEach(group::add);
    group.first().replaceAll(leased -> CurrentKeys.withTime(view, leased));
    group.foreign = read.foreign();
    return group;
  }

  void add(LeasedKey leased) {
    tally.add(leased);
    keys.add(leased);
    if (keys.size() > 2 * LISTED_MAX) {
      keepFirst();
    }
  }

  GroupId id() {
    return id;
  }

  NameTally tally() {
    return tally;
  }

  /** Returns the other keys below the name; null if they were not read. */
  @Nullable ForeignKeys foreign() {
    return foreign;
  }

  /** Returns the first leased keys, in the order of their tokens. */
  List<LeasedKey> first() {
    keepFirst();
    return keys;
  }

  private void keepFirst() {
    keys.sort(CurrentKeys.BY_TOKEN);
    if (keys.size() > LISTED_MAX) {
      keys.subList(LISTED_MAX, keys.size()).clear();
    }
  }
}

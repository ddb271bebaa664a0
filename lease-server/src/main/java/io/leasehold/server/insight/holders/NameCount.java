package io.leasehold.server.insight.holders;

import com.google.common.collect.Comparators;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.raft.ReplicatedState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Summarises one scan of all leased keys: the totals, and the few names that deserve a closer look.
 * Its size does not depend on the number of keys. Immutable.
 *
 * @param keys how many leased keys were read
 * @param first the first queues and services in the order by waiters
 * @param waits the locks with the earliest waiter first
 * @param blocked the locks whose oldest key waits for a key outside the queue
 * @param partitionSets one more than are listed, if there are more
 * @param isPartial whether keys or names were ignored because there are too many
 * @param areAllChecked whether each lock that may be blocked was checked
 */
record NameCount(
    int keys,
    List<HoldsResponse.Total> totals,
    List<GroupId> first,
    List<Wait> waits,
    List<GroupId> blocked,
    List<String> partitionSets,
    boolean isPartial,
    boolean areAllChecked) {
  /** Maximum leased keys that a count reads. It is then reused for less than a long wait lasts. */
  private static final int KEYS_MAX = 400_000;

  /** Maximum names in each list: one more than the longest page. */
  static final int KEPT_MAX = 1001;

  /** Maximum keys below one name, and below all names, that are read to find blocked locks. */
  static final int CHECKED_KEYS_MAX = 2000;

  private static final int ALL_CHECKED_KEYS_MAX = 20_000;

  /** A lock, and when its first waiter joined the queue. */
  record Wait(GroupId id, long sinceMillis) {}

  /** Counts the keys that a filter accepts. */
  static NameCount of(KeyReadTransaction view, ReplicatedState state, ListingFilter filter) {
    CurrentKeys present = new CurrentKeys(state.leases());
    WaitRule rule = WaitRule.of(state.clusterVersion());
    Map<GroupId, NameTally> tallies = new HashMap<>();
    PartitionSetNames sets = new PartitionSetNames(filter.visibility());
    int[] keys = {0};
    boolean[] hasMoreNames = {false};
    view.forEachAttachment(
        (leaseId, attachment) -> {
          sets.add(attachment);
          LeasedKey leased = present.recorded(view, leaseId, attachment);
          if (filter.accepts(leased)) {
            GroupId id = leased.role().group();
            if (tallies.size() < NameTally.NAMES_MAX || tallies.containsKey(id)) {
              tallies.computeIfAbsent(id, any -> new NameTally()).add(leased);
            } else {
              hasMoreNames[0] = true;
            }
          }
          return ++keys[0] <= KEYS_MAX;
        });

    List<Wait> waits = new ArrayList<>();
    tallies.forEach(
        (id, tally) -> {
          if (tally.contenders() > 0) {
            waits.add(new Wait(id, tally.waiterMillis()));
          }
        });

    List<Wait> suspects =
        tallies.entrySet().stream()
            .filter(entry -> entry.getValue().mayBeBlocked(rule))
            .map(entry -> new Wait(entry.getKey(), entry.getValue().headMillis()))
            .toList();
    List<GroupId> blocked = new ArrayList<>();
    boolean areAllChecked = suspects.size() <= KEPT_MAX;
    int keysLeft = ALL_CHECKED_KEYS_MAX;
    for (Wait suspect : earliest(suspects)) {
      ByteArray name = suspect.id().name();
      if (keysLeft > 0 && filter.visibility().mayRead(CurrentKeys.below(name))) {
        CurrentKeys.Keys read = present.ofName(view, name, any -> true, CHECKED_KEYS_MAX);
        keysLeft -= read.read();
        areAllChecked &= read.isComplete() && keysLeft > 0;
        List<LeasedKey> head = read.rivals().stream().limit(1).toList();
        if (LockQueue.of(view, state, head, read.foreign()).blocked() != null) {
          blocked.add(suspect.id());
          waits.add(suspect);
        }
      }
    }
    boolean isPartial = hasMoreNames[0] || keys[0] > KEYS_MAX;
    waits.removeIf(wait -> wait.sinceMillis() == 0);
    return new NameCount(
        keys[0],
        totals(tallies.values()),
        tallies.entrySet().stream()
            .collect(Comparators.least(KEPT_MAX, NameTally.BY_WAITERS))
            .stream()
            .map(Map.Entry::getKey)
            .toList(),
        earliest(waits),
        blocked,
        sets.names(),
        isPartial,
        areAllChecked && !isPartial);
  }

  private static List<Wait> earliest(List<Wait> waits) {
    return waits.stream()
        .collect(Comparators.least(KEPT_MAX, Comparator.comparingLong(Wait::sinceMillis)));
  }

  private static List<HoldsResponse.Total> totals(Collection<NameTally> tallies) {
    Map<HoldKind, HoldsResponse.Total.Builder> totals = new EnumMap<>(HoldKind.class);
    for (NameTally tally : tallies) {
      HoldsResponse.Total.Builder total =
          totals.computeIfAbsent(
              tally.kind(), kind -> HoldsResponse.Total.newBuilder().setKind(kind));
      total
          .setNames(total.getNames() + 1)
          .setHolds(total.getHolds() + tally.keys())
          .setContended(total.getContended() + Math.min(1, tally.contenders()));
    }
    return totals.values().stream().map(HoldsResponse.Total.Builder::build).toList();
  }
}

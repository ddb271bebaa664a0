package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.core.key.ByteArray;
import io.leasehold.server.keys.KeyMessages;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Selects the locks, elections and services for one page of a listing, by a search or by number of
 * waiters. All attached keys must be scanned before the first name is certain. One thread.
 */
final class NameSelector {
  private final HoldSearch search;
  private final boolean isByWaiters;
  private final ByteArray after;
  private final Map<GroupId, NameTally> tallies = new HashMap<>();

  /** The first matching key of each group; empty if its name matches. */
  private final Map<GroupId, ByteArray> found = new HashMap<>();

  private boolean isPartial;

  NameSelector(HoldsRequest request, HoldSearch search) {
    this.search = search;
    this.isByWaiters = request.getOrder() == HoldsRequest.Order.BY_WAITERS;
    this.after = KeyMessages.bytes(request.getAfter());
  }

  void add(LeasedKey leased) {
    GroupId id = leased.role().group();
    if (!isByWaiters && id.name().compareTo(after) <= 0) {
      return;
    }
    if (tallies.size() >= NameTally.NAMES_MAX && !tallies.containsKey(id)) {
      isPartial = true;
      return;
    }
    tallies.computeIfAbsent(id, any -> new NameTally()).add(leased);
    if (search.matches(id.name())) {
      found.put(id, ByteArray.EMPTY);
    } else if (!found.containsKey(id) && search.matches(leased)) {
      found.put(id, leased.key().key());
    }
  }

  /** Returns whether names were ignored because there are too many. */
  boolean isPartial() {
    return isPartial;
  }

  /** Returns the key by which a group was found; empty if it was found by its name. */
  ByteArray match(GroupId id) {
    return found.getOrDefault(id, ByteArray.EMPTY);
  }

  /** Returns the chosen groups in the order that was asked for. */
  List<GroupId> groups(ListingFilter filter, int most) {
    return tallies.entrySet().stream()
        .filter(entry -> found.containsKey(entry.getKey()) && filter.accepts(entry.getValue()))
        .sorted(isByWaiters ? NameTally.BY_WAITERS : Map.Entry.comparingByKey())
        .limit(most)
        .map(Map.Entry::getKey)
        .toList();
  }
}

package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsRequest.Order;
import io.leasehold.core.command.Description;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import io.leasehold.server.keys.KeyMessages;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Selects the locks, elections and services for one page of a listing, by holder or by number of
 * waiters. All attached keys must be scanned before the first name is certain. One thread.
 */
final class NameSelector {

  private static final Comparator<Map.Entry<ByteArray, NameTally>> BY_NAME =
      Map.Entry.comparingByKey();
  private static final Comparator<Map.Entry<ByteArray, NameTally>> BY_WAITERS =
      Comparator.comparingInt(entry -> -entry.getValue().contenders());

  private final String search;
  private final Order order;
  private final ByteArray after;
  private final Map<ByteArray, NameTally> tallies = new HashMap<>();
  private final Set<ByteArray> found = new HashSet<>();
  private boolean isPartial;

  NameSelector(HoldsRequest request) {
    this.search = request.getSearch().toLowerCase(Locale.ROOT);
    this.order = request.getOrder();
    this.after = KeyMessages.bytes(request.getAfter());
  }

  /** Returns whether a request needs this selection. */
  static boolean isNeeded(HoldsRequest request) {
    return !request.getSearch().isEmpty()
        || request.getOrder() == Order.BY_WAITERS
        || request.getWithTotals();
  }

  void add(KeyRole role, LeasedKey leased) {
    if (order != Order.BY_WAITERS && role.name().compareTo(after) <= 0) {
      return;
    }
    if (tallies.size() >= NameTally.NAMES_MAX && !tallies.containsKey(role.name())) {
      isPartial = true;
      return;
    }
    tallies.computeIfAbsent(role.name(), any -> new NameTally()).add(role, leased);
    if (isFound(role, leased)) {
      found.add(role.name());
    }
  }

  /** Returns whether names were ignored because there are too many. */
  boolean isPartial() {
    return isPartial;
  }

  private boolean isFound(KeyRole role, LeasedKey leased) {
    Holder holder = leased.holder();
    Description description = holder.description();
    return search.isEmpty()
        || Stream.concat(
                Stream.of(text(role.name()), leased.name(), holder.user(), holder.host()),
                description.labels().values().stream())
            .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(search));
  }

  private static String text(ByteArray name) {
    return new String(name.array(), StandardCharsets.UTF_8);
  }

  /** Returns the number of holders and waiters of a name. */
  int count(ByteArray name) {
    NameTally tally = tallies.get(name);
    return tally == null ? 0 : tally.keys();
  }

  /** Returns the chosen names in the order that was asked for. */
  List<ByteArray> names(int most) {
    boolean isByName = order != Order.BY_WAITERS;
    return tallies.entrySet().stream()
        .filter(entry -> found.contains(entry.getKey()))
        .sorted(isByName ? BY_NAME : BY_WAITERS.thenComparing(BY_NAME))
        .limit(most)
        .map(Map.Entry::getKey)
        .toList();
  }
}

package io.leasehold.server.insight;

import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsRequest.Order;
import io.leasehold.core.command.Description;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import io.leasehold.server.keys.KeyMessages;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Selects the locks, elections and services for one page of a listing, by holder or by number of
 * waiters. All attached keys must be scanned before the first name is certain. One thread.
 */
final class HoldNameSelector {
  /** Names that are compared. Further ones are ignored, so that memory is bounded. */
  private static final int NAMES_MAX = 100_000;

  private static final Comparator<Map.Entry<ByteArray, Tally>> BY_NAME = Map.Entry.comparingByKey();
  private static final Comparator<Map.Entry<ByteArray, Tally>> BY_WAITERS =
      Comparator.comparingInt(entry -> -entry.getValue().waiters());

  private final String search;
  private final Order order;
  private final ByteArray after;
  private final Map<ByteArray, Tally> tallies = new HashMap<>();

  HoldNameSelector(HoldsRequest request) {
    this.search = request.getSearch().toLowerCase(Locale.ROOT);
    this.order = request.getOrder();
    this.after = KeyMessages.bytes(request.getAfter());
  }

  /** Returns whether a request needs this selection. */
  static boolean isNeeded(HoldsRequest request) {
    return !request.getSearch().isEmpty() || request.getOrder() == Order.BY_WAITERS;
  }

  /** Counts what is held under one name. */
  private static final class Tally {
    private final boolean isQueue;
    private int holds;
    private boolean isFound;

    Tally(boolean isQueue) {
      this.isQueue = isQueue;
    }

    int waiters() {
      return isQueue ? holds - 1 : 0;
    }
  }

  void add(KeyRole role, LeaseHold held) {
    Tally tally = tallies.get(role.name());
    if (tally == null) {
      if (tallies.size() >= NAMES_MAX) {
        return;
      }
      tally = new Tally(role.isQueue());
      tallies.put(role.name(), tally);
    }
    tally.holds++;
    tally.isFound |= isFound(role, held);
  }

  private boolean isFound(KeyRole role, LeaseHold held) {
    Holder holder = held.holder();
    Description description = holder.description();
    return search.isEmpty()
        || Stream.concat(
                Stream.of(text(role.name()), held.name(), holder.user(), holder.host()),
                description.labels().values().stream())
            .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(search));
  }

  private static String text(ByteArray name) {
    return new String(name.array(), StandardCharsets.UTF_8);
  }

  /** Returns the number of holders and waiters of a name. */
  int count(ByteArray name) {
    Tally tally = tallies.get(name);
    return tally == null ? 0 : tally.holds;
  }

  /** Returns the chosen names in the order that was asked for. */
  List<ByteArray> names(int most) {
    boolean isByName = order != Order.BY_WAITERS;
    return tallies.entrySet().stream()
        .filter(entry -> entry.getValue().isFound)
        .filter(entry -> !isByName || entry.getKey().compareTo(after) > 0)
        .sorted(isByName ? BY_NAME : BY_WAITERS.thenComparing(BY_NAME))
        .limit(most)
        .map(Map.Entry::getKey)
        .toList();
  }
}

package io.leasehold.server.insight;

import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.server.keys.KeyMessages;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;

/**
 * Lists the current holders and waiters of locks, elections and other leased keys, a page at a
 * time.
 *
 * <p>Keeps only what the page needs. Any thread.
 */
final class HoldLister {
  private static final int LIMIT = 100;
  private static final int LIMIT_MAX = 1000;

  private final CurrentHolds present;
  private final PastHolds past;
  private final InsightMessages messages;

  HoldLister(CurrentHolds present, PastHolds past, InsightMessages messages) {
    this.past = past;
    this.present = present;
    this.messages = messages;
  }

  HoldsResponse.Builder list(KeyReadTransaction view, Visibility visibility, HoldsRequest request) {
    int limit = request.getLimit() <= 0 ? LIMIT : Math.min(request.getLimit(), LIMIT_MAX);
    HoldFilter filter = new HoldFilter(request, visibility);
    HoldsResponse.Builder page =
        HoldNameSelector.isNeeded(request)
            ? listChosen(view, filter, limit)
            : listInOrder(view, filter, limit);
    page.setIsFiltered(!visibility.seesAllKeys());
    if (request.getWithAcquired()) {
      addAcquired(page, !request.getAfter().isEmpty());
    }
    return page;
  }

  /** Sets when each holder acquired its lock: for one that waited, when its predecessor ended. */
  private void addAcquired(HoldsResponse.Builder page, boolean isLongList) {
    Map<ByteArray, Hold.Builder> holders = new HashMap<>();
    Map<ByteArray, Long> tokens = new HashMap<>();
    long earliest = Long.MAX_VALUE;
    for (HoldsResponse.Group.Builder group : page.getGroupsBuilderList()) {
      Hold.Builder holder = group.getHoldsBuilder(0);
      if (KeyRole.isQueue(group.getKind()) && holder.getSinceMillis() > 0) {
        ByteArray name = KeyMessages.bytes(group.getName());
        holders.put(name, holder);
        tokens.put(name, holder.getFencingToken());
        earliest = Math.min(earliest, holder.getSinceMillis());
      }
    }
    Map<ByteArray, Long> handOvers =
        tokens.isEmpty() ? Map.of() : past.handOvers(tokens, earliest, isLongList);
    holders.forEach(
        (name, holder) ->
            holder.setAcquiredMillis(
                Math.max(holder.getSinceMillis(), handOvers.getOrDefault(name, 0L))));
  }

  private HoldsResponse.Builder listInOrder(KeyReadTransaction view, HoldFilter filter, int limit) {
    ByteArray after = KeyMessages.bytes(filter.request().getAfter());
    SortedMap<ByteArray, HoldGroup> page =
        new NameOrderScan(view, present, filter, after, limit + 1).run();
    return response(view, List.copyOf(page.keySet()), page, limit);
  }

  /**
   * Reads all keys of leases to choose the names, and then the keys of each name on the page. Only
   * if a name has too many keys, or too many other keys lie between them, are all read a second
   * time.
   */
  private HoldsResponse.Builder listChosen(KeyReadTransaction view, HoldFilter filter, int limit) {
    HoldNameSelector choice = new HoldNameSelector(filter.request());
    HoldTotals totals = new HoldTotals();
    visit(
        view,
        (role, held) -> {
          if (filter.request().getWithTotals() && filter.visibility().isVisible(held)) {
            totals.add(role, held);
          }
          if (filter.accepts(role, held)) {
            choice.add(role, held);
          }
        });
    List<ByteArray> names = choice.names(limit + 1);
    Map<ByteArray, HoldGroup> page = new HashMap<>();
    Set<ByteArray> incomplete = new HashSet<>();
    for (ByteArray name : names.subList(0, Math.min(limit, names.size()))) {
      List<LeaseHold> holds =
          present.ofName(view, name, held -> filter.accepts(CurrentHolds.roleOf(held), held));
      if (holds.size() == choice.count(name)) {
        page.put(name, HoldGroup.of(view, holds));
      } else {
        incomplete.add(name);
      }
    }
    if (!incomplete.isEmpty()) {
      visit(
          view,
          (role, held) -> {
            if (incomplete.contains(role.name()) && filter.accepts(role, held)) {
              HoldGroup.add(page, role, held);
            }
          });
    }
    HoldsResponse.Builder response =
        response(view, names, page, limit).setIsPartial(choice.isPartial());
    totals.addTo(response);
    return response;
  }

  private void visit(KeyReadTransaction view, BiConsumer<KeyRole, LeaseHold> visitor) {
    view.forEachAttachment(
        (leaseId, attachment) -> {
          LeaseHold held = present.recorded(view, leaseId, attachment);
          visitor.accept(CurrentHolds.roleOf(held), held);
          return true;
        });
  }

  /**
   * Builds the response.
   *
   * @param names in their order; one more than the limit if there are more
   */
  private HoldsResponse.Builder response(
      KeyReadTransaction view, List<ByteArray> names, Map<ByteArray, HoldGroup> page, int limit) {
    HoldsResponse.Builder response = HoldsResponse.newBuilder().setMore(names.size() > limit);
    for (ByteArray name : names.subList(0, Math.min(limit, names.size()))) {
      HoldGroup group = page.get(name);
      if (group != null) {
        response.addGroups(message(view, name, group));
      }
    }
    return response;
  }

  private HoldsResponse.Group message(KeyReadTransaction view, ByteArray name, HoldGroup group) {
    HoldsResponse.Group.Builder message =
        HoldsResponse.Group.newBuilder()
            .setName(KeyMessages.field(name))
            .setKind(group.kind())
            .setCount(group.count())
            .setWaiting(waiting(view, name, group));
    boolean valuesChange = group.kind() == HoldKind.SERVICE || group.kind() == HoldKind.ELECTION;
    for (LeaseHold held : group.first()) {
      message.addHolds(
          messages.hold(
              valuesChange ? present.withValue(view, held) : held, ClusterLastRenewals.NONE));
    }
    return message.build();
  }

  private int waiting(KeyReadTransaction view, ByteArray name, HoldGroup group) {
    List<LeaseHold> first = group.first();
    int waiting = QueueOrder.waiting(group.kind(), first);
    if (waiting > 0) {
      return waiting + group.count() - first.size();
    }
    // A writer may wait behind more readers than were kept.
    return group.kind() == HoldKind.READ_WRITE_LOCK && group.count() > first.size()
        ? Math.min(
            group.count() - first.size(),
            QueueOrder.waiting(group.kind(), present.ofName(view, name, any -> true)))
        : 0;
  }
}

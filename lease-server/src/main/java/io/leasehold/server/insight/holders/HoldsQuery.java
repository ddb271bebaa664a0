package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.state.LockNotes;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.keys.KeyMessages;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;

/**
 * Answers the RPC Holds: lists the current holders and waiters of locks, elections and other leased
 * keys, a page at a time.
 *
 * <p>Keeps only what the page needs. Any thread.
 */
final class HoldsQuery {
  private static final int LIMIT = 100;
  private static final int LIMIT_MAX = 1000;

  private final CurrentKeys present;
  private final EndedKeys past;
  private final LockNotes notes;
  private final HolderMessages messages;

  HoldsQuery(ReplicatedState state) {
    this.present = new CurrentKeys(state.leases());
    this.notes = state.locks().notes();
    this.past = new EndedKeys(state);
    this.messages = new HolderMessages(state.leases());
  }

  HoldsResponse.Builder list(KeyReadTransaction view, Visibility visibility, HoldsRequest request) {
    int limit = request.getLimit() <= 0 ? LIMIT : Math.min(request.getLimit(), LIMIT_MAX);
    ListingFilter filter =
        new ListingFilter(
            request,
            visibility,
            request.getWithoutPartitions() ? new PartitionNames(view, visibility) : name -> false);
    HoldsResponse.Builder page =
        NameSelector.isNeeded(request)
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
    Map<ByteArray, Long> successions =
        tokens.isEmpty() ? Map.of() : past.successions(tokens, earliest, isLongList);
    holders.forEach(
        (name, holder) ->
            holder.setAcquiredMillis(
                Math.max(holder.getSinceMillis(), successions.getOrDefault(name, 0L))));
  }

  private HoldsResponse.Builder listInOrder(
      KeyReadTransaction view, ListingFilter filter, int limit) {
    ByteArray after = KeyMessages.bytes(filter.request().getAfter());
    SortedMap<ByteArray, NameGroup> page =
        new NameOrderScan(view, present, filter, after, limit + 1).run();
    return response(view, List.copyOf(page.keySet()), page, limit);
  }

  /**
   * Reads all keys of leases to choose the names, and then the keys of each name on the page. Only
   * if a name has too many keys, or too many other keys lie between them, are all read a second
   * time.
   */
  private HoldsResponse.Builder listChosen(
      KeyReadTransaction view, ListingFilter filter, int limit) {
    NameSelector choice = new NameSelector(filter.request());
    NameTotals totals = new NameTotals();
    visit(
        view,
        (role, leased) -> {
          if (filter.request().getWithTotals() && filter.isCounted(role, leased)) {
            totals.add(role, leased);
          }
          if (filter.accepts(role, leased)) {
            choice.add(role, leased);
          }
        });
    List<ByteArray> names = choice.names(limit + 1);
    Map<ByteArray, NameGroup> page = new HashMap<>();
    Set<ByteArray> incomplete = new HashSet<>();
    for (ByteArray name : names.subList(0, Math.min(limit, names.size()))) {
      List<LeasedKey> keys =
          present.ofName(view, name, leased -> filter.accepts(CurrentKeys.roleOf(leased), leased));
      if (keys.size() == choice.count(name)) {
        page.put(name, NameGroup.of(view, keys));
      } else {
        incomplete.add(name);
      }
    }
    if (!incomplete.isEmpty()) {
      visit(
          view,
          (role, leased) -> {
            if (incomplete.contains(role.name()) && filter.accepts(role, leased)) {
              NameGroup.add(page, role, leased);
            }
          });
    }
    HoldsResponse.Builder response =
        response(view, names, page, limit).setIsPartial(choice.isPartial());
    totals.addTo(response);
    return response;
  }

  private void visit(KeyReadTransaction view, BiConsumer<KeyRole, LeasedKey> visitor) {
    view.forEachAttachment(
        (leaseId, attachment) -> {
          LeasedKey leased = present.recorded(view, leaseId, attachment);
          visitor.accept(CurrentKeys.roleOf(leased), leased);
          return true;
        });
  }

  /**
   * Builds the response.
   *
   * @param names in their order; one more than the limit if there are more
   */
  private HoldsResponse.Builder response(
      KeyReadTransaction view, List<ByteArray> names, Map<ByteArray, NameGroup> page, int limit) {
    HoldsResponse.Builder response = HoldsResponse.newBuilder().setMore(names.size() > limit);
    for (ByteArray name : names.subList(0, Math.min(limit, names.size()))) {
      NameGroup group = page.get(name);
      if (group != null) {
        response.addGroups(message(view, name, group));
      }
    }
    return response;
  }

  private HoldsResponse.Group message(KeyReadTransaction view, ByteArray name, NameGroup group) {
    HoldsResponse.Group.Builder message =
        HoldsResponse.Group.newBuilder()
            .setName(KeyMessages.field(name))
            .setKind(group.kind())
            .setCount(group.count())
            .setWaiting(waiting(view, name, group));
    boolean valuesChange = group.kind() == HoldKind.SERVICE || group.kind() == HoldKind.ELECTION;
    for (LeasedKey leased : group.first()) {
      message.addHolds(
          messages.hold(
              valuesChange ? present.withValue(view, leased) : leased, ClusterLastRenewals.NONE));
    }
    HolderMessages.addNote(notes, message.getHoldsBuilder(0));
    return message.build();
  }

  private int waiting(KeyReadTransaction view, ByteArray name, NameGroup group) {
    List<LeasedKey> first = group.first();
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

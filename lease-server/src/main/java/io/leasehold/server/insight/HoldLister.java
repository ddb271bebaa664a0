package io.leasehold.server.insight;

import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.server.keys.KeyMessages;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Lists the current holders and waiters of locks, elections and other leased keys, a page at a
 * time.
 *
 * <p>Reads the record of each attached key, usually once, and keeps only what the page needs. Any
 * thread.
 */
final class HoldLister {
  private static final int LIMIT = 100;
  private static final int LIMIT_MAX = 1000;

  /** Maximum holds reported per name. */
  private static final int HOLDS_MAX = 20;

  private static final Comparator<LeaseHold> BY_TOKEN = Comparator.comparingLong(LeaseHold::token);
  private static final ClusterLastRenewals NOTHING_SEEN =
      new ClusterLastRenewals(Map.of(), List.of());

  private final CurrentHolds present;
  private final PastHolds past;
  private final InsightMessages messages;

  HoldLister(CurrentHolds present, PastHolds past, InsightMessages messages) {
    this.past = past;
    this.present = present;
    this.messages = messages;
  }

  private static final class Group {
    private final HoldKind kind;

    /** The first entries of the queue; at most twice as many as are reported. */
    private final List<LeaseHold> holds = new ArrayList<>();

    private int count;

    Group(HoldKind kind) {
      this.kind = kind;
    }

    /** Groups all holds of a name, in queue order. */
    static Group of(KeyReadTransaction view, List<LeaseHold> holds) {
      Group group = new Group(CurrentHolds.roleOf(holds.get(0)).kind());
      group.count = holds.size();
      holds.stream()
          .limit(HOLDS_MAX)
          .forEach(held -> group.holds.add(CurrentHolds.withTime(view, held)));
      return group;
    }

    void add(LeaseHold held) {
      count++;
      holds.add(held);
      if (holds.size() > 2 * HOLDS_MAX) {
        keepFirst();
      }
    }

    void keepFirst() {
      holds.sort(BY_TOKEN);
      if (holds.size() > HOLDS_MAX) {
        holds.subList(HOLDS_MAX, holds.size()).clear();
      }
    }
  }

  HoldsResponse.Builder list(KeyReadTransaction view, Visibility visibility, HoldsRequest request) {
    int limit = request.getLimit() <= 0 ? LIMIT : Math.min(request.getLimit(), LIMIT_MAX);
    HoldsResponse.Builder page =
        HoldNameSelector.isNeeded(request)
            ? listChosen(view, visibility, request, limit)
            : listInOrder(view, visibility, request, limit);
    if (request.getWithAcquired()) {
      addAcquired(page);
    }
    return page;
  }

  /** Sets when each holder acquired its lock: for one that waited, when its predecessor ended. */
  private void addAcquired(HoldsResponse.Builder page) {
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
    Map<ByteArray, Long> handOvers = past.handOvers(tokens, earliest);
    holders.forEach(
        (name, holder) ->
            holder.setAcquiredMillis(
                Math.max(holder.getSinceMillis(), handOvers.getOrDefault(name, 0L))));
  }

  private HoldsResponse.Builder listInOrder(
      KeyReadTransaction view, Visibility visibility, HoldsRequest request, int limit) {
    ByteArray after = KeyMessages.bytes(request.getAfter());
    TreeMap<ByteArray, Group> page = new TreeMap<>();
    visit(
        view,
        visibility,
        request,
        name ->
            name.compareTo(after) > 0
                && (page.size() <= limit || name.compareTo(page.lastKey()) <= 0),
        (role, held) -> {
          add(view, role, held, page);
          if (page.size() > limit + 1) {
            page.pollLastEntry();
          }
        });
    return response(List.copyOf(page.keySet()), page, limit);
  }

  /**
   * Reads all keys of leases to choose the names, and then the keys of each name on the page. Only
   * if a name has too many keys, or too many other keys lie between them, are all read a second
   * time.
   */
  private HoldsResponse.Builder listChosen(
      KeyReadTransaction view, Visibility visibility, HoldsRequest request, int limit) {
    HoldNameSelector choice = new HoldNameSelector(request);
    visit(view, visibility, request, name -> true, choice::add);
    List<ByteArray> names = choice.names(limit + 1);
    Map<ByteArray, Group> page = new HashMap<>();
    Set<ByteArray> incomplete = new HashSet<>();
    for (ByteArray name : names.subList(0, Math.min(limit, names.size()))) {
      List<LeaseHold> holds =
          present.ofName(
              view,
              name,
              held -> isWanted(CurrentHolds.roleOf(held), request) && visibility.isVisible(held));
      if (holds.size() == choice.count(name)) {
        page.put(name, Group.of(view, holds));
      } else {
        incomplete.add(name);
      }
    }
    if (!incomplete.isEmpty()) {
      visit(
          view,
          visibility,
          request,
          incomplete::contains,
          (role, held) -> add(view, role, held, page));
    }
    return response(names, page, limit);
  }

  private void visit(
      KeyReadTransaction view,
      Visibility visibility,
      HoldsRequest request,
      Predicate<ByteArray> isOnPage,
      BiConsumer<KeyRole, LeaseHold> visitor) {
    view.forEachAttachment(
        (leaseId, attachment) -> {
          LeaseHold held = new LeaseHold(leaseId, present.holderOf(leaseId), attachment);
          KeyRole role = CurrentHolds.roleOf(held);
          if (isOnPage.test(role.name()) && isWanted(role, request) && visibility.isVisible(held)) {
            visitor.accept(role, held);
          }
          return true;
        });
  }

  private static void add(
      KeyReadTransaction view, KeyRole role, LeaseHold held, Map<ByteArray, Group> page) {
    page.computeIfAbsent(role.name(), name -> new Group(role.kind())).add(withToken(view, held));
  }

  /**
   * Builds the response.
   *
   * @param names in their order; one more than the limit if there are more
   */
  private HoldsResponse.Builder response(
      List<ByteArray> names, Map<ByteArray, Group> page, int limit) {
    HoldsResponse.Builder response = HoldsResponse.newBuilder().setMore(names.size() > limit);
    for (ByteArray name : names.subList(0, Math.min(limit, names.size()))) {
      Group group = page.get(name);
      if (group != null) {
        response.addGroups(message(name, group));
      }
    }
    return response;
  }

  private static boolean isWanted(KeyRole role, HoldsRequest request) {
    return (request.getKind() == HoldKind.HOLD_KIND_UNSPECIFIED || request.getKind() == role.kind())
        && (request.getContains().isEmpty()
            || new String(role.name().array(), StandardCharsets.UTF_8)
                .contains(request.getContains()));
  }

  /** Keys that were attached before cluster version 3 have no record: they are read. */
  private static LeaseHold withToken(KeyReadTransaction view, LeaseHold held) {
    if (held.key().isDescribed()) {
      return held;
    }
    VersionedKeyValue now = view.get(held.key().key(), view.revision());
    return now == null ? held : new LeaseHold(held.leaseId(), held.holder(), Attachment.of(now, 0));
  }

  private HoldsResponse.Group message(ByteArray name, Group group) {
    group.keepFirst();
    HoldsResponse.Group.Builder message =
        HoldsResponse.Group.newBuilder()
            .setName(KeyMessages.field(name))
            .setKind(group.kind)
            .setCount(group.count);
    group.holds.forEach(held -> message.addHolds(messages.hold(held, NOTHING_SEEN)));
    return message.build();
  }
}

package io.leasehold.server.insight.holders;

import com.google.common.collect.Lists;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.keys.KeyMessages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Answers the RPC Holds: lists the current holders and waiters of locks, elections and other leased
 * keys, a page at a time.
 *
 * <p>Keeps only what the page needs. Any thread.
 */
final class HoldsQuery {
  private static final int LIMIT = 100;
  private static final int LIMIT_MAX = 1000;

  /** A lock whose first waiter has waited longer than this needs attention. */
  static final long LONG_WAIT_MILLIS = TimeUnit.MINUTES.toMillis(5);

  private static final int LONG_WAITS_MAX = 20;

  private final ReplicatedState state;
  private final NameCountCache counts;
  private final WallClock clock;
  private final CurrentKeys present;
  private final AcquisitionTimes acquisitions;
  private final ExactSubjects subjects;

  HoldsQuery(ReplicatedState state, NameCountCache counts, WallClock clock) {
    this.state = state;
    this.counts = counts;
    this.clock = clock;
    this.present = new CurrentKeys(state.leases());
    EndedKeys past = new EndedKeys(state);
    this.acquisitions = new AcquisitionTimes(past);
    this.subjects = new ExactSubjects(state.leases(), past);
  }

  HoldsResponse.Builder list(KeyReadTransaction view, Visibility visibility, HoldsRequest request) {
    return new Listing(view, visibility, request).response();
  }

  /** Builds one response. */
  private final class Listing {
    private final KeyReadTransaction view;
    private final Visibility visibility;
    private final HoldsRequest request;
    private final int limit;
    private final ListingFilter filter;
    private final HoldSearch search;
    private final NameSelector choice;
    private final GroupMessages messages;
    private final HoldsResponse.Builder response = HoldsResponse.newBuilder();

    Listing(KeyReadTransaction view, Visibility visibility, HoldsRequest request) {
      this.view = view;
      this.visibility = visibility;
      this.request = request;
      this.limit = request.getLimit() <= 0 ? LIMIT : Math.min(request.getLimit(), LIMIT_MAX);
      this.filter = new ListingFilter(view, visibility, request);
      this.search = new HoldSearch(request.getSearch());
      this.choice = new NameSelector(request, search);
      this.messages = new GroupMessages(state, view, visibility);
    }

    HoldsResponse.Builder response() {
      NameCount count = request.getWithTotals() ? addCount() : null;
      boolean isByWaiters = request.getOrder() == HoldsRequest.Order.BY_WAITERS;
      if (!isByWaiters && search.isEmpty()) {
        addPage(
            NameOrderScan.groups(
                view, present, filter, KeyMessages.bytes(request.getAfter()), limit + 1));
      } else if (count != null && search.isEmpty() && filter.isOpen()) {
        addPage(counted(count));
      } else {
        addPage(chosen());
      }
      if (!search.isEmpty() && request.getAfter().isEmpty()) {
        HoldsResponse.Subject exact = subjects.find(view, filter, request.getSearch());
        if (exact != null) {
          response.setExact(exact);
        }
      }
      return response
          .setIsFiltered(!visibility.seesAllKeys())
          .setIsPartial(response.getIsPartial() || choice.isPartial());
    }

    /** A wait that is long now had begun before the count, so the count knows its lock. */
    private NameCount addCount() {
      NameCountCache.Aged aged = counts.get(view, visibility, request.getWithoutPartitions());
      NameCount count = aged.count();
      response
          .addAllTotals(count.totals())
          .setCountAgeMillis(aged.ageMillis())
          .setIsPartial(count.isPartial());
      long before = clock.millis() - LONG_WAIT_MILLIS;
      List<GroupId> candidates =
          count.waits().stream()
              .takeWhile(wait -> wait.sinceMillis() < before)
              .map(NameCount.Wait::id)
              .distinct()
              .toList();
      List<HoldsResponse.Group> found = new ArrayList<>();
      for (List<GroupId> some : Lists.partition(candidates, LONG_WAITS_MAX + 1)) {
        if (found.size() <= LONG_WAITS_MAX) {
          read(some).stream()
              .map(group -> messages.describe(group).message().build())
              .filter(
                  group ->
                      group.getWaitingSinceMillis() > 0 && group.getWaitingSinceMillis() < before)
              .forEach(found::add);
        }
      }
      found.stream()
          .sorted(Comparator.comparingLong(HoldsResponse.Group::getWaitingSinceMillis))
          .limit(LONG_WAITS_MAX)
          .forEach(response::addLongWaits);
      response.setMoreLongWaits(found.size() > LONG_WAITS_MAX);
      return count;
    }

    /**
     * Reads the first names of a count. If too many of them have ended since, adds a few names that
     * are held now.
     */
    private List<NameGroup> counted(NameCount count) {
      List<NameGroup> groups = new ArrayList<>();
      readUntilFull(count.first(), groups);
      if (groups.size() <= limit && response.getCountAgeMillis() > 0) {
        Set<GroupId> others = new LinkedHashSet<>();
        int[] left = {NameCount.KEPT_MAX};
        view.forEachAttachment(
            (leaseId, attachment) -> {
              LeasedKey leased = present.recorded(view, leaseId, attachment);
              if (filter.accepts(leased)) {
                others.add(leased.role().group());
              }
              return --left[0] > 0;
            });
        groups.forEach(group -> others.remove(group.id()));
        readUntilFull(List.copyOf(others), groups);
      }
      groups.sort(
          Comparator.comparing(
              group -> Map.entry(group.id(), group.tally()), NameTally.BY_WAITERS));
      return groups;
    }

    private void readUntilFull(List<GroupId> ids, List<NameGroup> groups) {
      for (List<GroupId> some : Lists.partition(ids, limit + 2)) {
        if (groups.size() <= limit) {
          groups.addAll(read(some));
        }
      }
    }

    /** Reads all leased keys to choose the names. */
    private List<NameGroup> chosen() {
      visit(
          leased -> {
            if (filter.accepts(leased)) {
              // An instance may have changed its address since it registered.
              boolean needsValue = !search.isEmpty() && !leased.role().isRival();
              choice.add(needsValue ? present.withValue(view, leased) : leased);
            }
          });
      // The last name of the page may have two groups.
      return read(choice.groups(filter, limit + 2));
    }

    /**
     * Reads the keys of each group that still has some. Only if too many keys lie below a name are
     * all leased keys read.
     */
    private List<NameGroup> read(List<GroupId> ids) {
      Map<GroupId, NameGroup> groups = new LinkedHashMap<>();
      Map<GroupId, NameGroup> incomplete = new HashMap<>();
      for (GroupId id : ids) {
        CurrentKeys.Keys keys =
            present.ofName(view, id.name(), visibility::isVisible, CurrentKeys.VISITED_MAX);
        NameGroup group = keys.isComplete() ? NameGroup.of(view, id, keys) : new NameGroup(id);
        groups.put(id, group);
        if (!keys.isComplete()) {
          incomplete.put(id, group);
        }
      }
      if (!incomplete.isEmpty()) {
        visit(
            leased -> {
              NameGroup group = incomplete.get(leased.role().group());
              if (group != null && visibility.isVisible(leased)) {
                group.add(leased);
              }
            });
      }
      return groups.values().stream().filter(group -> group.tally().keys() > 0).toList();
    }

    private void visit(Consumer<LeasedKey> visitor) {
      view.forEachAttachment(
          (leaseId, attachment) -> {
            visitor.accept(present.recorded(view, leaseId, attachment));
            return true;
          });
    }

    /**
     * Adds the first groups.
     *
     * @param groups in their order; more than fit on the page if there are more
     */
    private void addPage(List<NameGroup> groups) {
      int size = Math.min(limit, groups.size());
      // The next page begins after a name, so this one needs both its groups.
      if (size < groups.size()
          && groups.get(size).id().name().equals(groups.get(size - 1).id().name())) {
        size++;
      }
      response.setMore(size < groups.size());
      List<GroupMessages.Described> page =
          groups.stream().limit(size).map(messages::describe).toList();
      if (request.getWithAcquired()) {
        addAcquired(page);
      }
      for (GroupMessages.Described group : page) {
        ByteArray key = choice.match(group.first().role().group());
        LeasedKey match = key.isEmpty() ? null : present.ofKey(view, key);
        if (match != null) {
          group.message().setMatch(messages.hold(CurrentKeys.withTime(view, match)));
        }
        response.addGroups(group.message());
      }
    }

    private void addAcquired(List<GroupMessages.Described> page) {
      WaitRule rule = WaitRule.of(state.clusterVersion());
      List<GroupMessages.Described> held =
          page.stream()
              .filter(group -> group.first().state() == Hold.State.HOLDING)
              .filter(group -> !present.wasBlocked(view, group.first(), rule))
              .toList();
      Map<ByteArray, Long> times =
          acquisitions.of(
              held.stream().map(GroupMessages.Described::first).toList(),
              rule,
              !request.getAfter().isEmpty());
      for (GroupMessages.Described group : held) {
        group
            .message()
            .getHoldsBuilder(0)
            .setAcquiredMillis(times.getOrDefault(group.first().role().name(), 0L));
      }
    }
  }
}

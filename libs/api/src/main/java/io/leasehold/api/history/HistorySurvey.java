package io.leasehold.api.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Groups a client's endpoints by the history that they report. Immutable. */
public final class HistorySurvey {
  /** Holds the endpoints of one history, and the sum of their reports. */
  record Group(
      ClusterHistory history, List<String> endpoints, List<Long> predecessors, boolean hasLeader) {
    Group plus(Group other) {
      return new Group(
          history.completedBy(other.history),
          Stream.concat(endpoints.stream(), other.endpoints.stream()).toList(),
          predecessors.isEmpty() ? other.predecessors : predecessors,
          hasLeader || other.hasLeader);
    }

    /** Returns whether this was restored or recovered from a history. */
    boolean succeeds(ClusterHistory other) {
      return predecessors.contains(other.id()) || predecessors.contains(other.clusterId());
    }

    @Override
    public String toString() {
      return history + " at " + String.join(", ", endpoints);
    }
  }

  private final List<String> configured;

  /** Those with a leader first, then the largest, then in the order of the endpoints. */
  private final List<Group> groups = new ArrayList<>();

  /**
   * Sorts the reports.
   *
   * @param configured the endpoints that the user named
   * @param reports of each configured or discovered endpoint that answered, in their order
   */
  public HistorySurvey(List<String> configured, Map<String, HistoryReport> reports) {
    this.configured = List.copyOf(configured);
    reports.forEach(
        (endpoint, report) ->
            add(
                new Group(
                    report.history(),
                    List.of(endpoint),
                    report.predecessors(),
                    report.hasLeader())));
    groups.sort(
        Comparator.comparing(Group::hasLeader)
            .thenComparingInt(group -> group.endpoints.size())
            .reversed());
  }

  private void add(Group one) {
    for (int i = 0; i < groups.size(); i++) {
      if (groups.get(i).history.matches(one.history)) {
        groups.set(i, groups.get(i).plus(one));
        return;
      }
    }
    groups.add(one);
  }

  /** Returns the histories that show a leader. */
  List<Group> withLeader() {
    return groups.stream().filter(Group::hasLeader).toList();
  }

  /**
   * Returns whether all configured endpoints report one history, and no other reports {@code own}.
   */
  boolean isUnanimous(Group group, ClusterHistory own) {
    return group.endpoints.containsAll(configured)
        && groups.stream().noneMatch(other -> !other.equals(group) && other.history.matches(own));
  }

  /** Returns whether an endpoint reports another history, which is no predecessor of this one. */
  boolean hasRival(Group group) {
    return groups.stream()
        .anyMatch(other -> !other.equals(group) && !group.succeeds(other.history));
  }

  boolean hasOneEndpoint() {
    return configured.size() == 1;
  }

  /** Returns whether the endpoints report several histories. */
  public boolean isDivided() {
    return groups.size() > 1;
  }

  /** Returns the history that most likely is the intended one; empty if no endpoint answered. */
  public Optional<ClusterHistory> prevailing() {
    return groups.stream().findFirst().map(Group::history);
  }

  /**
   * Returns the endpoints that belong to another history than the given one, with their history.
   */
  public Map<String, ClusterHistory> strangersTo(ClusterHistory own) {
    Map<String, ClusterHistory> strangers = new LinkedHashMap<>();
    for (Group group : groups) {
      if (!group.history.matches(own)) {
        group.endpoints.forEach(endpoint -> strangers.put(endpoint, group.history));
      }
    }
    return strangers;
  }

  /** Returns why a new client cannot choose a history; empty unless several show a leader. */
  public Optional<String> conflict() {
    List<Group> led = withLeader();
    return led.size() < 2
        ? Optional.empty()
        : Optional.of(
            led.stream()
                .map(Group::toString)
                .collect(
                    Collectors.joining(
                        "; ",
                        "leasehold: the endpoints belong to different clusters: ",
                        ". Name the members of one cluster only")));
  }
}

package io.leasehold.api.incarnation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Groups a client's endpoints by the incarnation that they report. Immutable. */
public final class IncarnationSurvey {
  /** Holds the endpoints of one incarnation, and the sum of their reports. */
  record Group(
      ClusterIncarnation incarnation,
      List<String> endpoints,
      List<Long> predecessors,
      boolean hasLeader) {
    Group plus(Group other) {
      return new Group(
          incarnation.completedBy(other.incarnation),
          Stream.concat(endpoints.stream(), other.endpoints.stream()).toList(),
          predecessors.isEmpty() ? other.predecessors : predecessors,
          hasLeader || other.hasLeader);
    }

    /** Returns whether this was restored or recovered from an incarnation. */
    boolean succeeds(ClusterIncarnation other) {
      return predecessors.contains(other.id()) || predecessors.contains(other.clusterId());
    }

    @Override
    public String toString() {
      return incarnation + " at " + String.join(", ", endpoints);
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
  public IncarnationSurvey(List<String> configured, Map<String, IncarnationReport> reports) {
    this.configured = List.copyOf(configured);
    reports.forEach(
        (endpoint, report) ->
            add(
                new Group(
                    report.incarnation(),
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
      if (groups.get(i).incarnation.matches(one.incarnation)) {
        groups.set(i, groups.get(i).plus(one));
        return;
      }
    }
    groups.add(one);
  }

  /** Returns the incarnations that show a leader. */
  List<Group> withLeader() {
    return groups.stream().filter(Group::hasLeader).toList();
  }

  /**
   * Returns whether all configured endpoints report one incarnation, and no other reports {@code
   * own}.
   */
  boolean isUnanimous(Group group, ClusterIncarnation own) {
    return group.endpoints.containsAll(configured)
        && groups.stream()
            .noneMatch(other -> !other.equals(group) && other.incarnation.matches(own));
  }

  /**
   * Returns whether an endpoint reports another incarnation, which is no predecessor of this one.
   */
  boolean hasRival(Group group) {
    return groups.stream()
        .anyMatch(other -> !other.equals(group) && !group.succeeds(other.incarnation));
  }

  boolean hasOneEndpoint() {
    return configured.size() == 1;
  }

  /** Returns whether the endpoints report several incarnations. */
  public boolean isDivided() {
    return groups.size() > 1;
  }

  /**
   * Returns the incarnation that most likely is the intended one; empty if no endpoint answered.
   */
  public Optional<ClusterIncarnation> prevailing() {
    return groups.stream().findFirst().map(Group::incarnation);
  }

  /**
   * Returns the endpoints that belong to another incarnation than the given one, with their
   * incarnation.
   */
  public Map<String, ClusterIncarnation> strangersTo(ClusterIncarnation own) {
    Map<String, ClusterIncarnation> strangers = new LinkedHashMap<>();
    for (Group group : groups) {
      if (!group.incarnation.matches(own)) {
        group.endpoints.forEach(endpoint -> strangers.put(endpoint, group.incarnation));
      }
    }
    return strangers;
  }

  /** Returns why a new client cannot choose an incarnation; empty unless several show a leader. */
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

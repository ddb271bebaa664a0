package io.leasehold.server.insight.doctor;

import io.leasehold.core.state.HashSamples;
import io.leasehold.raft.proto.v1.FactsResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Finds the members whose states differ, by comparing the hashes of each pair. Immutable. */
final class StateDifferences {
  /** Stands for a voter that has not answered. */
  private static final HashSamples NO_SAMPLES = new HashSamples(0, Map.of());

  private final Map<String, HashSamples> samples = new TreeMap<>();

  StateDifferences(Map<String, FactsResponse> facts) {
    facts.forEach(
        (member, told) -> samples.put(member, StateHashMessages.samples(told.getStateHashes())));
  }

  /** Returns the members that differ from a majority of voters which has one state, by name. */
  List<String> outliers(List<String> voterNames) {
    List<HashSamples> voters =
        voterNames.stream().map(name -> samples.getOrDefault(name, NO_SAMPLES)).toList();
    return samples.entrySet().stream()
        .filter(own -> voters.stream().anyMatch(voter -> isOutvoted(own.getValue(), voter, voters)))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the members that differ from each other although none is an outlier, by name. */
  List<String> undecided(List<String> voterNames) {
    Map<String, HashSamples> others = new TreeMap<>(samples);
    outliers(voterNames).forEach(others::remove);
    return others.entrySet().stream()
        .filter(own -> differsFromAny(own.getValue(), others.values()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean differsFromAny(HashSamples own, Collection<HashSamples> others) {
    return others.stream().anyMatch(other -> own.differsSince(other).isPresent());
  }

  /**
   * Returns whether two members differ, and a majority agrees with the second but not the first.
   */
  private static boolean isOutvoted(HashSamples own, HashSamples other, List<HashSamples> voters) {
    OptionalLong since = own.differsSince(other);
    return since.isPresent()
        && agreesWithMajority(other, since.getAsLong(), voters)
        && !agreesWithMajority(own, since.getAsLong(), voters);
  }

  /** An agreement before the difference does not count: a lagging voter agrees with both sides. */
  private static boolean agreesWithMajority(
      HashSamples member, long sinceIndex, List<HashSamples> voters) {
    long agreeing =
        voters.stream()
            .flatMap(voter -> member.latestCommon(voter).stream())
            .filter(pair -> !pair.differs() && pair.index() >= sinceIndex)
            .count();
    return agreeing > voters.size() / 2;
  }
}

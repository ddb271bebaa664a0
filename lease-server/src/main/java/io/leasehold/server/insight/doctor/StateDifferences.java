package io.leasehold.server.insight.doctor;

import io.leasehold.core.state.HashSamples;
import io.leasehold.raft.proto.v1.FactsResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the members whose states differ, by comparing the hashes of each pair. Immutable. */
final class StateDifferences {
  private final Map<String, HashSamples> samples = new TreeMap<>();

  StateDifferences(Map<String, FactsResponse> facts) {
    facts.forEach(
        (member, told) -> samples.put(member, StateHashMessages.samples(told.getStateHashes())));
  }

  /** Returns the members that differ from any other member, by name. */
  List<String> involved() {
    return samples.keySet().stream().filter(member -> !differingFrom(member).isEmpty()).toList();
  }

  /** Returns the members that differ from a majority of voters which has one state, by name. */
  List<String> outliers(List<String> voters) {
    List<String> majority =
        voters.stream().filter(voter -> agreesWithMajority(voter, voters)).toList();
    return samples.keySet().stream()
        .filter(member -> !majority.contains(member))
        .filter(member -> !Collections.disjoint(differingFrom(member), majority))
        .toList();
  }

  private List<String> differingFrom(String member) {
    return samples.keySet().stream()
        .filter(other -> compare(member, other).filter(HashSamples.Pair::differs).isPresent())
        .toList();
  }

  /**
   * Only an agreement from the first known difference on counts: a lagging voter agrees with all.
   */
  private boolean agreesWithMajority(String member, List<String> voters) {
    long firstDifference =
        samples.keySet().stream()
            .flatMap(other -> compare(member, other).stream())
            .filter(HashSamples.Pair::differs)
            .mapToLong(HashSamples.Pair::index)
            .min()
            .orElse(0);
    long agreeing =
        voters.stream()
            .flatMap(voter -> compare(member, voter).stream())
            .filter(pair -> !pair.differs() && pair.index() >= firstDifference)
            .count();
    return agreeing > voters.size() / 2;
  }

  private Optional<HashSamples.Pair> compare(String member, String other) {
    HashSamples own = samples.get(member);
    HashSamples others = samples.get(other);
    return own == null || others == null ? Optional.empty() : own.latestCommon(others);
  }
}

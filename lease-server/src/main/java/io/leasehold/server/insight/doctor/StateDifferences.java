package io.leasehold.server.insight.doctor;

import io.leasehold.core.state.HashSamples;
import io.leasehold.raft.proto.v1.FactsResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Finds the members whose states differ, by comparing the hashes of each pair. Immutable. */
final class StateDifferences {
  private final Map<String, HashSamples> samples = new TreeMap<>();

  StateDifferences(Map<String, FactsResponse> facts) {
    facts.forEach(
        (member, told) -> samples.put(member, StateHashMessages.samples(told.getStateHashes())));
  }

  /** Returns the members that differ from any other member, by name. */
  List<String> involved() {
    return membersWithAnyOther((own, other) -> own.differsSince(other).isPresent());
  }

  /** Returns the members that differ from a majority of voters which has one state, by name. */
  List<String> outliers(List<String> voters) {
    return membersWithAnyOther((own, other) -> isOutvoted(own, other, voters));
  }

  private List<String> membersWithAnyOther(BiPredicate<HashSamples, HashSamples> relation) {
    return samples.entrySet().stream()
        .filter(own -> samples.values().stream().anyMatch(it -> relation.test(own.getValue(), it)))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns whether two members differ, and a majority agrees with the other member alone. */
  private boolean isOutvoted(HashSamples own, HashSamples other, List<String> voters) {
    OptionalLong since = own.differsSince(other);
    return since.isPresent()
        && agreesWithMajority(other, since.getAsLong(), voters)
        && !agreesWithMajority(own, since.getAsLong(), voters);
  }

  /** An agreement before the difference does not count: a lagging voter agrees with both sides. */
  private boolean agreesWithMajority(HashSamples member, long sinceIndex, List<String> voters) {
    long agreeing =
        voters.stream()
            .map(samples::get)
            .filter(Objects::nonNull)
            .flatMap(voter -> member.latestCommon(voter).stream())
            .filter(pair -> !pair.differs() && pair.index() >= sinceIndex)
            .count();
    return agreeing > voters.size() / 2;
  }
}

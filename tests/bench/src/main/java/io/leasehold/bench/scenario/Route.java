package io.leasehold.bench.scenario;

import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchMember;
import java.util.List;

/** Selects the members that a benchmark's clients connect to: the leader, followers or all. */
public enum Route {
  LEADER,
  /** A follower, or the only member of a single-member cluster. */
  FOLLOWER,
  /** All, in turn. */
  ALL;

  List<BenchMember> members(BenchCluster cluster) {
    return switch (this) {
      case LEADER -> List.of(cluster.leader());
      case FOLLOWER -> cluster.followers().subList(0, 1);
      case ALL -> cluster.members();
    };
  }
}

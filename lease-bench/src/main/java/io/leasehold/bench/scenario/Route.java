package io.leasehold.bench.scenario;

import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchMember;
import java.util.List;

/** Selects the members that clients connect to. */
public enum Route {
  LEADER {
    @Override
    List<BenchMember> members(BenchCluster cluster) {
      return List.of(cluster.leader());
    }
  },
  /** A follower, or the only member of a single-member cluster. */
  FOLLOWER {
    @Override
    List<BenchMember> members(BenchCluster cluster) {
      return cluster.followers().subList(0, 1);
    }
  },
  /** All, in turn. */
  ALL {
    @Override
    List<BenchMember> members(BenchCluster cluster) {
      return cluster.members();
    }
  };

  abstract List<BenchMember> members(BenchCluster cluster);
}

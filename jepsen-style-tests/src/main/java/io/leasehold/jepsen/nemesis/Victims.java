package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Selects the members that a fault targets. */
enum Victims {
  /** Any one member that runs. */
  ONE {
    @Override
    List<String> choose(FaultCluster cluster, Random random) {
      List<String> running = running(cluster);
      return running.isEmpty() ? running : List.of(running.get(random.nextInt(running.size())));
    }
  },

  /** The leader, which is waited for. */
  LEADER {
    @Override
    List<String> choose(FaultCluster cluster, Random random) {
      Conditions.until(LEADER_MAX, () -> cluster.leader().isPresent());
      return cluster.leader().map(List::of).orElse(List.of());
    }
  },

  ALL {
    @Override
    List<String> choose(FaultCluster cluster, Random random) {
      return running(cluster);
    }
  };

  private static final Duration LEADER_MAX = Duration.ofSeconds(15);

  /** Returns no members if none matches. */
  abstract List<String> choose(FaultCluster cluster, Random random);

  private static List<String> running(FaultCluster cluster) {
    return cluster.members().stream().filter(cluster::isRunning).toList();
  }
}

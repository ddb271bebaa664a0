package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Selects the members that a fault targets. */
enum Victims {
  /** Any one member that runs. */
  ONE,
  /** The leader, which is waited for. */
  LEADER,
  ALL;

  private static final Duration LEADER_MAX = Duration.ofSeconds(15);

  /** Returns no members if none matches. */
  List<String> choose(FaultCluster cluster, Random random) {
    if (this == LEADER) {
      Conditions.until(LEADER_MAX, () -> cluster.leader().isPresent());
      return cluster.leader().map(List::of).orElse(List.of());
    }
    List<String> running = cluster.members().stream().filter(cluster::isRunning).toList();
    return this == ALL || running.isEmpty()
        ? running
        : List.of(running.get(random.nextInt(running.size())));
  }
}

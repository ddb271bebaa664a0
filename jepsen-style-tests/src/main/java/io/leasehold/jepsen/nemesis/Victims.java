package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.cluster.Testbed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Selects the members that a fault hits. */
public enum Victims {
  ONE,
  LEADER,
  MINORITY,
  MINORITY_WITH_LEADER,
  MAJORITY,
  ALL,
  SPARES;

  /** Chooses among some members of a cluster, and waits for a leader if it needs one. */
  public List<MemberProcess> choose(
      Testbed<?> cluster, List<? extends MemberProcess> among, Random random) {
    List<MemberProcess> order = new ArrayList<>(among);
    Collections.shuffle(order, random);
    if (this == LEADER || this == MINORITY_WITH_LEADER) {
      MemberProcess leader = cluster.leader();
      order.remove(leader);
      order.add(0, leader);
    }
    return switch (this) {
      case ONE, LEADER -> order.subList(0, 1);
      case MINORITY, MINORITY_WITH_LEADER -> order.subList(0, (order.size() - 1) / 2);
      case MAJORITY -> order.subList(0, order.size() / 2 + 1);
      case ALL -> order;
      case SPARES -> cluster.spares();
    };
  }
}

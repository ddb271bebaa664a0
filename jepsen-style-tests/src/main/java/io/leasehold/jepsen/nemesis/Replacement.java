package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.util.Random;

/** Replaces a member by a spare one, and that by a new member at the address of the first. */
final class Replacement extends TargetedFault {

  Replacement(Victims victims, Random random) {
    super(victims, random, Capability.PROCESSES, Capability.SPARES);
  }

  @Override
  void injectIntoTargets(FaultCluster cluster) {
    for (String victim : hit) {
      MemberChanges.replace(cluster, victim, cluster.spares().get(0));
      hasHappened = true;
    }
  }

  @Override
  public void heal(FaultCluster cluster) {
    for (String victim : hit) {
      String spare = cluster.spares().get(0);
      if (hasHappened || !cluster.votes(victim)) {
        MemberChanges.replace(cluster, spare, victim);
      } else {
        MemberChanges.remove(cluster, spare);
        cluster.start(victim);
      }
    }
  }

  @Override
  public String describe() {
    return names() + (hasHappened ? " replaced, and put back as a new member" : " not replaced");
  }
}

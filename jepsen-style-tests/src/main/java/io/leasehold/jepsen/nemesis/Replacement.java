package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.util.Random;

/**
 * Replaces a member with a spare; healing replaces the spare with a new member at the original
 * address.
 */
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

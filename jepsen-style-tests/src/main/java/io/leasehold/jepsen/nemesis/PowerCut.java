package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.util.Random;

/** Simulates power loss: members' disks drop unsynced data, then their processes are killed. */
final class PowerCut extends TargetedFault {

  PowerCut(Victims victims, Random random) {
    super(victims, random, Capability.PROCESSES, Capability.DISKS);
  }

  @Override
  void injectIntoTargets(FaultCluster cluster) {
    try {
      // Disks first: a terminating process could still write.
      injectEach(member -> cluster.disk(member).powerCut());
    } finally {
      injectEach(cluster::kill);
    }
    hasHappened = !hit.isEmpty();
  }

  @Override
  public void heal(FaultCluster cluster) {
    healEach(
        member -> {
          if (cluster.disk(member).isOff()) {
            cluster.kill(member);
            cluster.disk(member).powerOn();
          }
          cluster.start(member);
        });
  }

  @Override
  public String describe() {
    return "power cut of " + names();
  }
}

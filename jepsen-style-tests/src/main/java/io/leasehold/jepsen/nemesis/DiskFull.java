package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.Cleanup;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.util.Random;

/** Fills one member's disk temporarily. */
final class DiskFull extends TargetedFault {
  /** Less than what members write at a time. */
  private static final long BYTES_LEFT_MAX = 64 << 10;

  private String outcome = "";

  DiskFull(Victims victims, Random random) {
    super(victims, random, Capability.PROCESSES, Capability.DISKS);
  }

  @Override
  void injectIntoTargets(FaultCluster cluster) {
    for (String member : hit) {
      cluster.disk(member).fill(0);
      hasHappened |= cluster.disk(member).bytesFree() <= BYTES_LEFT_MAX;
    }
  }

  @Override
  public void heal(FaultCluster cluster) {
    Cleanup all = new Cleanup();
    for (String member : hit) {
      outcome += "; " + member + (cluster.isRunning(member) ? " went on" : " stopped");
      all.attempt(() -> cluster.disk(member).release());
      all.attempt(() -> cluster.start(member));
    }
    all.finish(describe() + " was not healed");
  }

  @Override
  public String describe() {
    return "disk full of " + names() + outcome;
  }
}

package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.Cleanup;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.time.Duration;
import java.util.Random;

/**
 * Fails every disk sync of a member. The member is restarted afterwards, whether or not it exited:
 * after a failed sync the disk's contents are unknown.
 */
final class FailingDisk extends TargetedFault {
  /** How long to wait for a member with a failed disk to exit. */
  private static final Duration END_MAX = Duration.ofSeconds(5);

  private long refusedBefore;
  private long refused;
  private String outcome = "";

  FailingDisk(Victims victims, Random random) {
    super(victims, random, Capability.PROCESSES, Capability.SYNCS);
  }

  @Override
  void injectIntoTargets(FaultCluster cluster) {
    for (String member : hit) {
      refusedBefore += cluster.syncs(member).refused();
      cluster.syncs(member).refuse();
    }
  }

  @Override
  public void heal(FaultCluster cluster) {
    Cleanup all = new Cleanup();
    for (String member : hit) {
      all.attempt(() -> refused += cluster.syncs(member).refused() - refusedBefore);
      hasHappened = refused > 0;
      if (hasHappened) {
        Conditions.until(END_MAX, () -> !cluster.isRunning(member));
      }
      outcome +=
          cluster.isRunning(member)
              ? "; " + member + " went on"
              : "; " + member + " stopped: " + cluster.lastLogLine(member);
      all.attempt(() -> cluster.kill(member));
      all.attempt(() -> cluster.syncs(member).heal());
      all.attempt(() -> cluster.start(member));
    }
    all.finish(describe() + " was not healed");
  }

  @Override
  public String describe() {
    return "disk of " + names() + " refuses " + refused + " syncs" + outcome;
  }
}

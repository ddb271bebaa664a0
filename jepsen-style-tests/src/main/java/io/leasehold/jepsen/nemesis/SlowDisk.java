package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.time.Duration;
import java.util.Random;

/** Delays every disk sync of a member. */
final class SlowDisk extends TargetedFault {
  private static final long DELAY_MILLIS_MIN = 100;
  private static final long DELAY_MILLIS_MAX = 500;

  private final long delayMillis;
  private long delayedBefore;
  private long delayed;

  SlowDisk(Victims victims, Random random) {
    super(victims, random, Capability.PROCESSES, Capability.SYNCS);
    this.delayMillis = random.nextLong(DELAY_MILLIS_MIN, DELAY_MILLIS_MAX + 1);
  }

  @Override
  void injectIntoTargets(FaultCluster cluster) {
    delayedBefore = delayedSoFar(cluster);
    hit.forEach(member -> cluster.syncs(member).delay(Duration.ofMillis(delayMillis)));
  }

  @Override
  public void heal(FaultCluster cluster) {
    try {
      healEach(member -> cluster.syncs(member).heal());
    } finally {
      delayed = delayedSoFar(cluster) - delayedBefore;
      hasHappened = delayed > 0;
    }
  }

  private long delayedSoFar(FaultCluster cluster) {
    return hit.stream().mapToLong(member -> cluster.syncs(member).delayed()).sum();
  }

  @Override
  public String describe() {
    return "disk of %s takes %s ms longer for each sync; %s syncs"
        .formatted(names(), delayMillis, delayed);
  }
}

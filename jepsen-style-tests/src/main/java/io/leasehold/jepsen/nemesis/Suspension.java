package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Simulates a machine suspend: pauses members and stops their monotonic clocks meanwhile. Only the
 * boot-time clock advances.
 */
final class Suspension extends TargetedFault {
  private static final Duration NOTICED_MAX = Duration.ofSeconds(5);

  private final Map<String, Long> suspendedAt = new TreeMap<>();
  private final Map<String, Long> readsBefore = new TreeMap<>();

  Suspension(Victims victims, Random random) {
    super(victims, random, Capability.PROCESSES, Capability.WALL_CLOCKS);
  }

  @Override
  void injectIntoTargets(FaultCluster cluster) {
    injectEach(
        member -> {
          readsBefore.put(member, cluster.wallClock(member).readsHeldBack());
          cluster.pause(member);
          // Read after the member is paused: its clock must not run backwards.
          suspendedAt.put(member, System.nanoTime());
        });
  }

  @Override
  public void heal(FaultCluster cluster) {
    healEach(
        member -> {
          Long since = suspendedAt.get(member);
          if (since != null && cluster.isPaused(member)) {
            cluster.wallClock(member).holdBack(Duration.ofNanos(System.nanoTime() - since));
          }
          cluster.resume(member);
        });
    // The fault counts only if a member read the clock.
    hasHappened =
        !suspendedAt.isEmpty()
            && suspendedAt.keySet().stream().allMatch(member -> isNoticed(cluster, member));
  }

  private boolean isNoticed(FaultCluster cluster, String member) {
    long before = readsBefore.getOrDefault(member, 0L);
    return Conditions.until(NOTICED_MAX, () -> cluster.wallClock(member).readsHeldBack() > before);
  }

  @Override
  public String describe() {
    return names() + " suspended";
  }
}

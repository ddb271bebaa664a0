package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Conditions;
import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.Cleanup;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Simulates a machine suspend: pauses members and stops their monotonic clocks meanwhile. Only the
 * boot-time clock advances.
 */
final class Suspension implements Fault {
  private static final Duration NOTICED_MAX = Duration.ofSeconds(5);

  private final Victims victims;
  private final Random random;
  private final Map<String, Long> suspendedAt = new TreeMap<>();
  private final Map<String, Long> readsBefore = new TreeMap<>();
  private boolean hasHappened;

  Suspension(Victims victims, Random random) {
    this.victims = victims;
    this.random = random;
  }

  @Override
  public Set<Capability> requires() {
    return Set.of(Capability.PROCESSES, Capability.WALL_CLOCKS);
  }

  @Override
  public void inject(FaultCluster cluster) {
    Cleanup all = new Cleanup();
    for (String member : victims.choose(cluster, random)) {
      readsBefore.put(member, cluster.wallClock(member).readsHeldBack());
      all.attempt(
          () -> {
            cluster.pause(member);
            // Read after the member is paused: its clock must not run backwards.
            suspendedAt.put(member, System.nanoTime());
          });
    }
    all.finish(describe() + " did not work");
  }

  @Override
  public void heal(FaultCluster cluster) {
    Cleanup all = new Cleanup();
    readsBefore
        .keySet()
        .forEach(
            member ->
                all.attempt(
                    () -> {
                      Long since = suspendedAt.get(member);
                      if (since != null && cluster.isPaused(member)) {
                        Duration length = Duration.ofNanos(System.nanoTime() - since);
                        cluster.wallClock(member).holdBack(length);
                      }
                      cluster.resume(member);
                    }));
    all.finish(describe() + " was not healed");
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
  public boolean hasHappened() {
    return hasHappened;
  }

  @Override
  public Set<String> members() {
    return Set.copyOf(readsBefore.keySet());
  }

  @Override
  public String describe() {
    return (readsBefore.isEmpty() ? "nobody" : String.join(", ", readsBefore.keySet()))
        + " suspended";
  }
}

package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Moves members' wall clocks an hour forward or back, then restores the true time. */
final class ClockJump extends TargetedFault {
  private static final long JUMP_SECONDS = Duration.ofHours(1).toSeconds();

  private final List<String> jumps = new ArrayList<>();
  private final Map<String, Long> readsBefore = new TreeMap<>();

  ClockJump(Victims victims, Random random) {
    super(victims, random, Capability.PROCESSES, Capability.WALL_CLOCKS);
  }

  @Override
  void injectIntoTargets(FaultCluster cluster) {
    for (String member : hit) {
      boolean isAhead = random.nextBoolean();
      jumps.add(member + (isAhead ? " an hour ahead" : " an hour back"));
      readsBefore.put(member, cluster.wallClock(member).readsMoved());
      cluster.wallClock(member).move(isAhead ? JUMP_SECONDS : -JUMP_SECONDS);
    }
  }

  @Override
  public void heal(FaultCluster cluster) {
    try {
      // The fault counts only if a member read the clock.
      hasHappened =
          allTargets(
              member ->
                  cluster.wallClock(member).readsMoved() > readsBefore.getOrDefault(member, 0L));
    } finally {
      healEach(member -> cluster.wallClock(member).move(0));
    }
  }

  @Override
  public String describe() {
    return "wall clock of " + (jumps.isEmpty() ? "nobody" : String.join(", ", jumps));
  }
}

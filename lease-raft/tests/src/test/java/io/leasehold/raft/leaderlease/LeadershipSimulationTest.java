package io.leasehold.raft.leaderlease;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.leaderlease.LeadershipSimulation.Event;
import io.leasehold.raft.leaderlease.LeadershipSimulation.Variant;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(value = 2, unit = TimeUnit.MINUTES)
class LeadershipSimulationTest {
  private static final long SEEDS = Long.getLong("sim.seeds", 1000);

  @Test
  void noLeaderLeaseIsValidOnceAnotherLeaderIsElected() {
    Map<Event, Long> coverage = new EnumMap<>(Event.class);
    for (long seed = 1; seed <= SEEDS; seed++) {
      LeadershipSimulation simulation = new LeadershipSimulation(seed, Variant.CORRECT);
      assertThat(simulation.run()).as("seed %d", seed).isNull();
      for (Event event : Event.values()) {
        coverage.merge(event, simulation.countOf(event), Long::sum);
      }
    }
    for (Event event : Event.values()) {
      assertThat(coverage.getOrDefault(event, 0L)).as("%s", event).isGreaterThan(SEEDS);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CORRECT")
  void brokenVariantIsCaught(Variant variant) {
    long seed = 1;
    while (new LeadershipSimulation(seed, variant).run() == null) {
      assertThat(++seed).as("%s survives", variant).isLessThanOrEqualTo(SEEDS);
    }
    System.out.printf("%-28s caught by seed %d%n", variant, seed);
  }
}

package io.leasehold.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IdleCollectorTest {
  private static IdleCollector.Reading reading(
      long cpuSeconds, long heapMb, long leases, long pauseMillis) {
    return new IdleCollector.Reading(
        cpuSeconds * 1000, heapMb << 20, heapMb << 19, leases, pauseMillis, 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 1000})
  void itCollectsOnceAfterABurstAndOnlyIfThePauseIsHarmless(int electionMillis) {
    IdleCollector collector = new IdleCollector(electionMillis, () -> 0);
    assertThat(collector.isDue(reading(0, 40, 0, 5))).as("no burst").isFalse();
    assertThat(collector.isDue(reading(20, 200, 0, 5))).as("busy").isFalse();
    for (int i = 0; i < 3; i++) {
      assertThat(collector.isDue(reading(20, 200, 0, 5))).as("not idle for long").isFalse();
    }
    assertThat(collector.isDue(new IdleCollector.Reading(20_000, 200 << 20, 100 << 20, 0, 5, 1)))
        .as("half a core")
        .isFalse();
    assertThat(collector.isDue(reading(20, 200, 200_000, 5))).as("many leases").isFalse();
    assertThat(collector.isDue(reading(20, 200, 0, 150))).as("slow machine").isFalse();
    assertThat(collector.isDue(reading(20, 200, 0, 5))).isEqualTo(electionMillis == 1000);
    assertThat(collector.isDue(reading(20, 200, 0, 5))).as("again").isFalse();
  }
}

package io.leasehold.jepsen.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Distribution;
import io.leasehold.jepsen.series.Series;
import io.leasehold.jepsen.trace.Scale;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Tag("tools")
@Timeout(900)
final class LifeCycleIT {
  /** Generous, since other tests share the machine. What never happens is found all the same. */
  private static final Duration BOUND = Duration.ofSeconds(60);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path home;

  @Test
  void shortRunsInOneJvmPassAllCheckers() {
    assertAllOk(LifeCyclePlan.fast(4, BOUND, Set.of(), List.of()), 3, 1);
  }

  @Test
  void membersReplaceThemselvesAfterLosingTheirDisks() {
    assertAllOk(LifeCyclePlan.fast(2, BOUND, Set.of("lost-disk"), List.of()), 6, 1);
  }

  @Test
  void sessionsLiveThroughARestore() {
    assertAllOk(LifeCyclePlan.fast(2, BOUND, Set.of("backup", "restore"), List.of()), 2, 1);
  }

  @Test
  @Tag("long")
  void runsWithProcessesPassAllCheckers() {
    boolean hasFormerRelease = Files.isDirectory(Distribution.FORMER);
    assertAllOk(
        new LifeCyclePlan(8, BOUND, true, hasFormerRelease, Set.of(), List.of(), Scale.SMALL),
        1,
        2);
  }

  private void assertAllOk(LifeCyclePlan plan, long firstSeed, int runs) {
    Series series = new Series(home.resolve("runs"), System.out);
    LifeCycleRuns seeds = new LifeCycleRuns(plan, System.out);
    try (seeds) {
      series.run(1, begun -> begun < runs, begun -> seeds.of(firstSeed + begun));
    }
    assertThat(series.failures()).as(series.summary()).isEmpty();
  }
}

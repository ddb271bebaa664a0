package io.leasehold.bench.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.scenario.BenchProgress;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
final class RunnerTest {
  @Test
  void leaseholdOnlyScenariosAreSkippedOnEtcd() throws Exception {
    assertThat(skipped("renew-batch-leader renew-batch-all", null))
        .isEqualTo(
            """
            renew-batch-leader: etcd has nothing like it; left out
            renew-batch-all: etcd has nothing like it; left out
            """);
  }

  @Test
  void externalMembersAreNotKilled() throws Exception {
    assertThat(skipped("failover-kill", () -> fail("connected for nothing")))
        .isEqualTo("failover-kill: needs members of our own; left out\n");
  }

  /** Runs scenarios on etcd that must neither measure nor fail, and returns the output. */
  private static String skipped(String scenarios, @Nullable Supplier<BenchCluster> external)
      throws InterruptedException {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
    RunOptions options = RunOptionsTest.parse(scenarios);
    try (Runner runner =
        new Runner(options, BenchTarget.ETCD, external, new BenchProgress(out, false), out)) {
      runner.round(1, options.scenarios(List.of()), result -> fail("measured " + result));
      assertThat(runner.failures()).isZero();
    }
    return printed.toString(StandardCharsets.UTF_8);
  }
}

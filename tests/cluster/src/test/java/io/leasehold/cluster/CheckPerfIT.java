package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.LoopbackCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the cluster with etcdctl's performance check. It takes a minute, so it runs only against
 * Leasehold.
 */
@Tag("long")
@Timeout(300)
final class CheckPerfIT {
  @TempDir Path home;

  @Test
  void checkPerfRunsToItsVerdictOverAllMembers() {
    Etcdctl.assumeInstalled();
    try (LoopbackCluster cluster = LoopbackCluster.start(home)) {
      // Its 50 clients go round the endpoints. How fast that went depends on what else this machine
      // is doing, so the verdict is printed and no more.
      String output =
          Etcdctl.run(cluster.endpoints(), "check", "perf", "--load=s", "--prefix=/perf/").output();

      String verdict = output.substring(output.lastIndexOf('\r') + 1);
      System.out.println("check perf: " + verdict.strip().replace("\n", "; "));
      assertThat(verdict).containsPattern("Throughput (is|too low:) [0-9]+ writes/s");
      assertThat(Keys.withPrefix(cluster.leader(), "/perf/")).isEmpty();

      // It reads the member's memory from the metrics.
      assertThat(Etcdctl.output(cluster.leader().endpoint(), "check", "datascale", "--load=s"))
          .contains("PASS: Approximate system memory used");
    }
  }
}

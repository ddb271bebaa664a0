package io.leasehold.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.HostPrograms;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@Tag("long")
final class NetnsClusterIT {
  private static final Duration CHANGE_MAX = Duration.ofSeconds(30);

  @TempDir private Path home;

  @Test
  void aLeaderThatIsCutOffIsReplacedAndStillAnswersClients() {
    ClusterPlan plan = ClusterPlan.of(home.resolve("c"), ServerProgram.LEASEHOLD);
    Skips.unless(FaultBackend.NETNS, plan);
    try (FaultCluster cluster = FaultBackend.NETNS.open(plan)) {
      cluster.start();
      String leader = cluster.leader().orElseThrow();

      cluster.cut(DirectedPair.around(leader, cluster.members()));
      ProcessClusterIT.awaitOtherLeader(cluster, leader);
      assertThat(cluster.status(leader).getVersion()).isNotEmpty();
      assertThat(cluster.packetsCut()).isPositive();

      cluster.heal();
      cluster.awaitReady(CHANGE_MAX);
    }
    String tag = "lj" + RunTag.currentPid();
    assertThat(HostPrograms.run("ip", "netns", "list")).doesNotContain(tag);
    assertThat(HostPrograms.run("ip", "link", "show")).doesNotContain(tag);
    assertThat(HostPrograms.run("nft", "list", "tables")).doesNotContain(tag);
  }
}

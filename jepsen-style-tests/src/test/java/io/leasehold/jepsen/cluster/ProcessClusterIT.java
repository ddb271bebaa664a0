package io.leasehold.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@Tag("long")
final class ProcessClusterIT {
  private static final Duration CHANGE_MAX = Duration.ofSeconds(30);

  @TempDir private Path home;

  @Test
  void aKilledLeaderIsReplacedAndComesBack() throws IOException {
    try (FaultCluster cluster = open()) {
      cluster.start();
      String leader = cluster.leader().orElseThrow();

      cluster.kill(leader);
      assertThat(cluster.isRunning(leader)).isFalse();
      awaitOtherLeader(cluster, leader);

      cluster.start(leader);
      cluster.awaitReady(CHANGE_MAX);
      assertThat(cluster.status(leader).getLeader()).isNotZero();
      assertThat(cluster.metrics(leader)).contains("leasehold_raft_term");
    }
  }

  @Test
  void aFrozenLeaderIsReplacedAndGoesOn() {
    try (FaultCluster cluster = open()) {
      cluster.start();
      String leader = cluster.leader().orElseThrow();

      cluster.pause(leader);
      assertThat(cluster.isPaused(leader)).isTrue();
      assertThat(cluster.isRunning(leader)).isTrue();
      awaitOtherLeader(cluster, leader);

      cluster.resume(leader);
      cluster.awaitReady(CHANGE_MAX);
      assertThat(cluster.isPaused(leader)).isFalse();
    }
  }

  @Test
  void whateverStateMembersAreInClosingEndsThem() {
    FaultCluster cluster = open();
    try (cluster) {
      cluster.start();
      cluster.pause("n1");
      cluster.kill("n2");
      Thread.currentThread().interrupt();
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(cluster.members()).noneMatch(cluster::isRunning);
    cluster.close();
  }

  @Test
  void restoreRevivesPausedAndKilledMembers() {
    try (FaultCluster cluster = open()) {
      cluster.start();
      cluster.pause("n1");
      cluster.kill("n2");

      cluster.restore();
      cluster.awaitReady(CHANGE_MAX);

      assertThat(cluster.members()).allMatch(cluster::isRunning).noneMatch(cluster::isPaused);
    }
  }

  @Test
  void harnessAlsoRunsEtcd() {
    ClusterPlan plan = ClusterPlan.of(home.resolve("c"), ServerProgram.ETCD);
    Skips.unless(FaultBackend.PROCESS, plan);
    try (FaultCluster cluster = FaultBackend.PROCESS.open(plan)) {
      cluster.start();
      String leader = cluster.leader().orElseThrow();

      cluster.kill(leader);
      awaitOtherLeader(cluster, leader);
    }
  }

  private FaultCluster open() {
    return FaultBackend.PROCESS.open(ClusterPlan.of(home.resolve("c"), ServerProgram.LEASEHOLD));
  }

  static void awaitOtherLeader(FaultCluster cluster, String former) {
    await("another leads")
        .atMost(CHANGE_MAX)
        .ignoreExceptions()
        .until(() -> !cluster.leader().orElseThrow().equals(former));
  }
}

package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.BulkGrants;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import io.leasehold.harness.RenewalLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests lease renewal while leaders crash or freeze. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class FailoverIT {
  private static final Duration TTL = Duration.ofSeconds(5);

  @TempDir Path home;

  @Test
  void killedLeaderEndsNoRenewedLease() throws IOException {
    try (LoopbackCluster cluster = LoopbackCluster.start(home)) {
      try (RenewalLoad load = new RenewalLoad(cluster.members(), TTL, Duration.ofMillis(1500))) {
        List<Long> leases =
            BulkGrants.many(cluster.members(), 1000, TTL.toSeconds(), 64, load::add);
        load.awaitAnswers(2000);
        load.resetFigures();

        MemberProcess killed = cluster.leader();
        String killedId = Long.toHexString(killed.status().getHeader().getMemberId());
        killed.kill();
        load.awaitAnswers(5000);
        long pauseMillis = load.longestPauseMillis();
        long gapMillis = load.longestLeaseGapMillis();
        assertEtcdsAlertsNotice(cluster.leader(killed), killedId);
        killed.start();
        cluster.awaitReady();
        // Longer than the TTL, so that a lease that the return of the member harmed would end.
        load.awaitAnswers(5000);

        System.out.printf(
            "Leader killed under 1 000 leases of %d s: longest pause in acknowledged renewals %d ms,"
                + " longest time between two renewals of one lease %d ms, leases ended: %d%n",
            TTL.toSeconds(), pauseMillis, gapMillis, load.ended().size());
        assertThat(load.ended()).isEmpty();
        assertThat(LoopbackCluster.leaseIds(killed)).containsAll(leases);
        assertThat(pauseMillis)
            .as("longest pause, in milliseconds; %s", cluster.lastLines())
            .isLessThan(3000);
      }
    }
  }

  @Test
  @Tag("cluster")
  void leaderFrozenForEightSecondsEndsNoLeaseRenewedThroughTheOthers() {
    try (LoopbackCluster cluster = LoopbackCluster.start(home)) {
      MemberProcess frozen = cluster.leader();
      List<MemberProcess> others = cluster.othersThan(frozen);
      try (RenewalLoad load = new RenewalLoad(others, TTL, Duration.ofSeconds(1))) {
        List<Long> leases = BulkGrants.many(others, 300, TTL.toSeconds(), 64, load::add);
        load.awaitAnswers(600);

        frozen.freeze();
        Conditions.letPass(Duration.ofSeconds(8));
        frozen.thaw();
        // Long enough for a deposed leader that goes on by its old deadlines to do harm.
        Conditions.letPass(TTL.plusSeconds(2));
        cluster.awaitReady();

        System.out.printf(
            "Leader frozen for 8 s under 300 leases of %d s: leases ended: %d, longest pause %d ms%n",
            TTL.toSeconds(), load.ended().size(), load.longestPauseMillis());
        assertThat(load.ended()).isEmpty();
        assertThat(LoopbackCluster.leaseIds(frozen)).containsAll(leases);
      }
    }
  }

  private static void assertEtcdsAlertsNotice(MemberProcess leader, String killedId)
      throws IOException {
    String page = MetricsPage.text(leader);
    for (String name :
        List.of(
            "etcd_network_peer_sent_failures_total{To=\"" + killedId + "\"}",
            "etcd_network_peer_sent_bytes_total{To=\"" + killedId + "\"}",
            "etcd_network_peer_received_bytes_total{From=\"" + killedId + "\"}",
            "etcd_disk_wal_fsync_duration_seconds_count",
            "etcd_disk_backend_commit_duration_seconds_count")) {
      assertThat(MetricsPage.value(page, name)).as(name).isPositive();
    }
    assertThat(MetricsPage.value(page, "etcd_server_leader_changes_seen_total")).isGreaterThan(1);
    assertThat(page).containsPattern("etcd_network_peer_round_trip_time_seconds_count\\S+ [1-9]");
  }
}

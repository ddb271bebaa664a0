package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.BulkGrants;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.RenewalLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the rolling upgrade procedure under load. */
@Tag("long")
@Timeout(300)
final class RollingRestartIT {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final int LEASES = 1000;

  @TempDir Path home;

  @Test
  void everyMemberRestartedInTurnLosesNoLeaseAndNoAcknowledgedWrite() throws Exception {
    try (LoopbackCluster cluster = LoopbackCluster.start(home);
        RenewalLoad load = new RenewalLoad(cluster.members(), TTL, Duration.ofSeconds(2));
        KeyWriter writer = new KeyWriter(cluster.members())) {
      List<Long> leases =
          BulkGrants.many(cluster.members(), LEASES, TTL.toSeconds(), 64, load::add);
      load.awaitAnswers(2 * LEASES);
      load.resetFigures();

      long longestTransferMillis = 0;
      List<MemberProcess> leaderLast = new ArrayList<>(cluster.members());
      MemberProcess leader = cluster.leader();
      leaderLast.remove(leader);
      leaderLast.add(leader);
      for (MemberProcess member : leaderLast) {
        boolean leads = cluster.leader().equals(member);
        load.resetFigures();
        assertThat(member.stop()).as(member.lastLines()).isZero();
        if (leads) {
          longestTransferMillis = Math.max(longestTransferMillis, load.longestPauseMillis());
        }
        cluster.startAgain(member);
        load.awaitAnswers(2 * LEASES);
        System.out.printf(
            "%s restarted%s: longest pause in acknowledged renewals %d ms%n",
            member.name(), leads ? ", which led" : "", load.longestPauseMillis());
      }
      int written = writer.stop();

      System.out.printf(
          "Rolling restart under %d leases of %d s: leases ended: %d,"
              + " pause while leadership was transferred: %d ms%n",
          LEASES, TTL.toSeconds(), load.ended().size(), longestTransferMillis);
      assertThat(load.ended()).isEmpty();
      assertThat(written).isGreaterThan(100);
      for (MemberProcess member : cluster.members()) {
        assertThat(LoopbackCluster.leaseIds(member)).containsAll(leases);
      }
      writer.assertAllAreIn(cluster.follower());
    }
  }
}

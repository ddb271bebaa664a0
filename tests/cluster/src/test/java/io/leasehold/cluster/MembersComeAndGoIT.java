package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.ReplaceRequest;
import io.leasehold.harness.BulkGrants;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.RenewalLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests adding, replacing and removing members under load, with a leader crash during each step.
 */
@Tag("long")
@Timeout(900)
final class MembersComeAndGoIT {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** One thousand renewals a second. */
  private static final int LEASES = 2000;

  @TempDir Path home;

  @Test
  void threeMembersBecomeFiveAreAllReplacedAndBecomeThree() throws Exception {
    try (LoopbackCluster cluster = LoopbackCluster.start(home);
        RenewalLoad load = new RenewalLoad(cluster.members(), TTL, INTERVAL);
        KeyWriter writer = new KeyWriter(cluster.members())) {
      List<MemberProcess> first = List.copyOf(cluster.members());
      MemberRequests requests = new MemberRequests(cluster);
      List<Long> leases = BulkGrants.many(first, LEASES, TTL.toSeconds(), 64, load::add);

      for (String name : List.of("n4", "n5")) {
        MemberProcess joiner = cluster.prepare(name);
        requests.add(joiner);
        joiner.start();
        load.addMember(joiner);
        killLeader(cluster, joiner, joiner);
        requests.awaitVote(joiner);
        for (MemberProcess member : cluster.members()) {
          assertThat(member.logText())
              .doesNotContain("--initial-cluster lists", "different --initial-cluster");
        }
        report(load, name + " was added");
      }

      for (MemberProcess former : first) {
        MemberProcess joiner = cluster.prepare(former.name() + "b");
        ReplaceRequest request = requests.beginToReplace(former, joiner);
        joiner.start();
        load.addMember(joiner);
        killLeader(cluster, joiner, former);
        requests.awaitReplaced(former, request);
        assertEndsByItself(cluster, former);
        report(load, former.name() + " was replaced");
      }

      for (MemberProcess removed : List.of(cluster.member(0), cluster.member(1))) {
        assertThat(removed.name()).isIn("n4", "n5");
        requests.remove(removed);
        assertEndsByItself(cluster, removed);
        killLeader(cluster, removed, removed);
        report(load, removed.name() + " was removed");
      }

      assertThat(cluster.members())
          .extracting(MemberProcess::name)
          .containsExactly("n1b", "n2b", "n3b");
      assertThat(writer.stop()).isGreaterThan(100);
      for (MemberProcess member : cluster.members()) {
        assertThat(LoopbackCluster.leaseIds(member)).containsAll(leases);
        writer.assertAllAreIn(member);
      }
    }
  }

  /**
   * Kills the leader and starts it again.
   *
   * @param spared is not killed, since it may just have begun
   * @param leaving may be gone before it has caught up
   */
  private static void killLeader(
      LoopbackCluster cluster, MemberProcess spared, MemberProcess leaving) {
    MemberProcess leader = cluster.leader(spared);
    leader.kill();
    if (leader.equals(leaving)) {
      leader.start();
    } else {
      cluster.startAgain(leader);
    }
  }

  /** The cluster has removed it: it finds out, says so and ends. */
  private static void assertEndsByItself(LoopbackCluster cluster, MemberProcess removed) {
    assertThat(removed.awaitExit()).isEqualTo(4);
    assertThat(removed.logText()).contains("was removed from the cluster for good");
    cluster.forget(removed);
    cluster.awaitReady();
  }

  private static void report(RenewalLoad load, String what) {
    System.out.printf(
        "%s: longest pause in acknowledged renewals %d ms%n", what, load.longestPauseMillis());
    assertThat(load.ended()).isEmpty();
    load.resetFigures();
  }
}

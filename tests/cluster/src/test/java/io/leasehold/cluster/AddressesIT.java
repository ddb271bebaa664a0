package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests members on IPv6 addresses, wildcard addresses and addresses that change. */
@Timeout(300)
@Tag("cluster")
final class AddressesIT {
  private static final Duration MAX = Duration.ofSeconds(60);
  private static final String IPV6_LOOPBACK = "[::1]";

  @TempDir Path home;

  @Test
  @Tag("long")
  void membersAtIpv6AddressesElectWriteAndRestart() {
    assumeTrue(hasIpv6(), "this machine has no IPv6 loopback address");
    try (LoopbackCluster cluster = LoopbackCluster.startAt(IPV6_LOOPBACK, home)) {
      List<Long> leases =
          cluster.members().stream().map(m -> LoopbackCluster.grant(m, 600)).toList();
      cluster.awaitEqualStates(MAX);
      for (MemberProcess member : cluster.members()) {
        assertThat(LoopbackCluster.leaseIds(member)).containsExactlyInAnyOrderElementsOf(leases);
        Conditions.await(
            "all members on record",
            MAX,
            () -> members(member).stream().allMatch(listed -> listed.getClientURLsCount() == 1));
        assertThat(members(member))
            .allSatisfy(
                listed -> {
                  assertThat(listed.getPeerURLs(0)).startsWith("http://[::1]:");
                  assertThat(listed.getClientURLs(0)).startsWith("http://[::1]:");
                });
      }
      cluster.members().forEach(member -> assertThat(member.stop()).isZero());
      cluster.members().forEach(MemberProcess::start);
      cluster.awaitReady();
      cluster.assertAllRun();
      long after = LoopbackCluster.grant(cluster.follower(), 600);
      cluster.awaitEqualStates(MAX);
      for (MemberProcess member : cluster.members()) {
        assertThat(LoopbackCluster.leaseIds(member)).containsAll(leases).contains(after);
      }
    }
  }

  @Test
  @Tag("long")
  void aMemberWithAnotherPeerUrlRejoinsAndCounts() {
    try (LoopbackCluster cluster = LoopbackCluster.start(home)) {
      MemberProcess moved = cluster.follower();
      assertThat(moved.stop()).isZero();
      long whileAway = LoopbackCluster.grant(cluster.leader(moved), 600);
      String url = "http://127.0.0.1:" + FreePorts.run(1);
      moved.set("--listen-peer-urls", url);
      moved.set("--initial-advertise-peer-urls", url);
      moved.start();
      cluster.awaitReady();
      cluster.awaitEqualStates(MAX);
      assertThat(LoopbackCluster.leaseIds(moved)).contains(whileAway);
      for (MemberProcess member : cluster.members()) {
        Conditions.await(
            "the new URL in the list of " + member.name(),
            MAX,
            () -> members(member).stream().anyMatch(m -> m.getPeerURLs(0).equals(url)));
      }

      // With another member down, the majority needs the moved member, so requests go to and from
      // it.
      MemberProcess killed =
          cluster.members().stream()
              .filter(member -> !member.equals(moved))
              .findFirst()
              .orElseThrow();
      killed.kill();
      cluster.awaitReady();
      for (MemberProcess member : cluster.running()) {
        assertThat(LoopbackCluster.remainingSeconds(member, LoopbackCluster.grant(member, 600)))
            .isPositive();
      }

      // The settings of the others still name the former address.
      cluster.running().forEach(MemberProcess::kill);
      cluster.members().forEach(MemberProcess::start);
      cluster.awaitReady();
      cluster.assertAllRun();
      assertThat(LoopbackCluster.leaseIds(moved)).contains(whileAway);
    }
  }

  @Test
  void aMemberThatListensEverywhereNamesAnAddressToConnectTo() {
    int port = FreePorts.run(2);
    List<String> arguments =
        List.of(
            "--listen-client-urls",
            "http://0.0.0.0:" + port,
            "--listen-peer-urls",
            "http://0.0.0.0:" + (port + 1),
            "--listen-metrics-urls",
            "");
    try (MemberProcess member =
        new MemberProcess(Server.LEASEHOLD, Machine.at("alone", "127.0.0.1", port), home)) {
      member.add(arguments);
      for (int starts = 0; starts < 2; starts++) {
        member.start();
        Conditions.await("the member leads", MAX, () -> member.status().getLeader() != 0);
        assertThat(LoopbackCluster.grant(member, 600)).isNotZero();
        Member listed =
            Conditions.awaitValue(
                "the member on record",
                MAX,
                () ->
                    members(member).stream()
                        .filter(one -> one.getClientURLsCount() > 0)
                        .findFirst()
                        .orElse(null));
        assertThat(listed.getClientURLs(0)).endsWith(":" + port).doesNotContain("0.0.0.0");
        assertThat(listed.getPeerURLs(0)).endsWith(":" + (port + 1)).doesNotContain("0.0.0.0");
        assertThat(member.logText()).contains("advertising");
        assertThat(member.stop()).isZero();
      }
    }
  }

  private static List<Member> members(MemberProcess member) {
    return ClusterGrpc.newBlockingStub(member.channel())
        .withDeadlineAfter(5, TimeUnit.SECONDS)
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList();
  }

  private static boolean hasIpv6() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getAllByName("::1")[0])) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}

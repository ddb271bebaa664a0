package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.MemberProcess;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the output of etcdctl against Leasehold. */
@Tag("tools")
final class EtcdctlIT extends OnSharedCluster {

  private static final Pattern ADDED =
      Pattern.compile("Member +([0-9a-f]+) added to cluster +[0-9a-f]+\\n");

  @BeforeEach
  void etcdctlIsThere() {
    Etcdctl.assumeInstalled();
  }

  @ThroughLeaderAndFollower
  void leaseCommandsPrintTheirUsualOutput() {
    String endpoint = member.endpoint();
    String id = Etcdctl.grant(endpoint, 10);

    assertThat(Etcdctl.output(endpoint, "lease", "keep-alive", "--once", id))
        .isEqualTo("lease " + id + " keepalived with TTL(10)\n");
    assertThat(Etcdctl.output(endpoint, "lease", "timetolive", id))
        .matches("lease " + id + " granted with TTL\\(10s\\), remaining\\((9|10)s\\)\\n");
    assertThat(Etcdctl.output(endpoint, "lease", "timetolive", "--keys", id))
        .matches(
            "lease "
                + id
                + " granted with TTL\\(10s\\), remaining\\((9|10)s\\), attached keys\\(\\[\\]\\)\\n");
    assertThat(Etcdctl.output(endpoint, "lease", "list")).isEqualTo("found 1 leases\n" + id + "\n");
    for (MemberProcess other : cluster.members()) {
      assertThat(Etcdctl.output(other.endpoint(), "lease", "list")).contains(id);
    }
    assertThat(Etcdctl.output(endpoint, "lease", "revoke", id))
        .isEqualTo("lease " + id + " revoked\n");
    assertThat(Etcdctl.output(endpoint, "lease", "timetolive", id))
        .isEqualTo("lease " + id + " already expired\n");
    assertThat(Etcdctl.output(endpoint, "lease", "list")).isEqualTo("found 0 leases\n");
  }

  @Test
  void keepAliveGoesOnUntilTheLeaseIsRevoked() {
    String endpoint = cluster.follower().endpoint();
    String id = Etcdctl.grant(endpoint, 5);
    String line = "lease " + id + " keepalived with TTL(5)";
    try (ChildProcess keepAlive = Etcdctl.start(endpoint, "lease", "keep-alive", id)) {
      assertThat(keepAlive.awaitLines(2)).containsOnly(line);

      assertThat(Etcdctl.output(endpoint, "lease", "revoke", id)).contains("revoked");

      keepAlive.awaitExit();
      assertThat(keepAlive.output()).endsWith("lease " + id + " expired or revoked.\n");
    }
  }

  @Test
  void memberListAndEndpointStatusNameTheMembersAndOneLeader() {
    Conditions.await(
        "every member is listed with its client URL",
        Duration.ofSeconds(30),
        () -> {
          String list = Etcdctl.output(cluster.endpoints(), "member", "list");
          return cluster.members().stream()
              .allMatch(
                  member ->
                      list.contains(", started, " + member.name() + ", ")
                          && list.contains("http://" + member.endpoint()));
        });

    // Columns: endpoint, ID, version, size, is leader, is learner, term, index, applied index.
    List<String> status =
        Conditions.awaitValue(
            "one member that says it leads",
            Duration.ofSeconds(30),
            () -> {
              List<String> lines =
                  Etcdctl.output(cluster.endpoints(), "endpoint", "status").lines().toList();
              long leading =
                  lines.stream().filter(line -> line.split(", ", -1)[4].equals("true")).count();
              return leading == 1 ? lines : null;
            });

    assertThat(status).hasSize(3);
    for (int i = 0; i < status.size(); i++) {
      assertThat(status.get(i)).startsWith(cluster.member(i).endpoint() + ", ");
    }
  }

  @Test
  void memberCommandsPrintTheirUsualOutputAndTakeEffect() {
    String endpoints = cluster.endpoints();
    MemberProcess joiner = cluster.prepare("n4");
    String peerUrls = "--peer-urls=" + joiner.setting("--initial-advertise-peer-urls");
    String added = Etcdctl.output(endpoints, "member", "add", "n4", "--learner", peerUrls);
    Matcher line = ADDED.matcher(added);
    assertThat(line.lookingAt()).as(added).isTrue();
    assertThat(added).contains("ETCD_NAME=\"n4\"", "ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    String id = line.group(1);
    assertThat(Etcdctl.output(endpoints, "member", "list")).contains(id + ", unstarted, , ");
    assertThat(Etcdctl.run(endpoints, "member", "add", "n5", peerUrls).output())
        .contains("etcdserver: Peer URLs already exists");
    assertThat(Etcdctl.run(endpoints, "member", "promote", id).output())
        .contains("can only promote a learner member which is in sync with leader");

    joiner.start();
    Conditions.await(
        "the learner has caught up",
        Duration.ofSeconds(60),
        () -> Etcdctl.run(endpoints, "member", "promote", id).exitCode() == 0);
    assertThat(Etcdctl.run(endpoints, "member", "promote", id).output())
        .contains("can only promote a learner member");
    assertThat(Etcdctl.output(endpoints, "member", "list")).contains(id + ", started, n4, ");
    assertThat(Etcdctl.output(endpoints, "member", "update", id, peerUrls))
        .matches("Member +" + id + " updated in cluster +[0-9a-f]+\n");

    assertThat(Etcdctl.output(endpoints, "member", "remove", id))
        .matches("Member +" + id + " removed from cluster +[0-9a-f]+\n");
    assertThat(joiner.awaitExit()).isNotZero();
    cluster.forget(joiner);
    joiner.close();
    cluster.awaitReady();
    assertThat(Etcdctl.output(endpoints, "member", "list")).doesNotContain("n4");
  }

  @ThroughLeaderAndFollower
  void keyCommandsPrintTheirUsualOutput() {
    String endpoint = member.endpoint();
    assertThat(Etcdctl.output(endpoint, "put", "a/1", "one")).isEqualTo("OK\n");
    assertThat(Etcdctl.output(endpoint, "put", "a/2", "two")).isEqualTo("OK\n");
    assertThat(Etcdctl.output(endpoint, "put", "--prev-kv", "a/1", "uno"))
        .isEqualTo("OK\na/1\none\n");
    assertThat(Etcdctl.output(endpoint, "get", "a/1")).isEqualTo("a/1\nuno\n");
    assertThat(Etcdctl.output(endpoint, "get", "--prefix", "--keys-only", "a/"))
        .isEqualTo("a/1\n\na/2\n\n");
    assertThat(
            Etcdctl.output(
                endpoint,
                "get",
                "--prefix",
                "--sort-by=CREATE",
                "--order=DESCEND",
                "--limit=1",
                "a/"))
        .isEqualTo("a/2\ntwo\n");
    String lease = Etcdctl.grant(endpoint, 10);
    assertThat(Etcdctl.output(endpoint, "put", "--lease=" + lease, "a/3", "three"))
        .isEqualTo("OK\n");
    assertThat(Etcdctl.output(endpoint, "lease", "timetolive", "--keys", lease))
        .contains("attached keys([a/3])");
    assertThat(Etcdctl.output(endpoint, "lease", "revoke", lease)).contains("revoked");
    assertThat(Etcdctl.output(endpoint, "get", "a/3")).isEmpty();
    assertThat(Etcdctl.output(endpoint, "del", "--prefix", "a/")).isEqualTo("2\n");
    assertThat(Etcdctl.output(endpoint, "endpoint", "health")).contains("is healthy");
    assertThat(Etcdctl.output(endpoint, "defrag")).contains("Finished defragmenting");
    assertThat(Etcdctl.output(endpoint, "alarm", "list")).isEmpty();
    assertThat(Etcdctl.run(endpoint, "put", "--lease=1234", "a", "b").output())
        .contains("etcdserver: requested lease not found");
    assertThat(Etcdctl.run(endpoint, "compaction", "1000000").output())
        .contains("etcdserver: mvcc: required revision is a future revision");
    assertThat(
            Etcdctl.output(cluster.endpoints(), "endpoint", "hashkv")
                .lines()
                .map(line -> line.split(", ", -1)[1])
                .distinct())
        .hasSize(1);
  }

  @Test
  void leadershipMovesToTheMemberThatIsNamed() {
    MemberProcess target = cluster.follower();
    String id = Long.toHexString(target.status().getHeader().getMemberId());
    assertThat(Etcdctl.output(cluster.endpoints(), "move-leader", id))
        .contains("Leadership transferred");
    assertThat(cluster.leader()).isSameAs(target);
  }

  @Test
  void errorMessagesMatchEtcd() {
    String endpoint = cluster.follower().endpoint();

    assertThat(Etcdctl.run(endpoint, "lease", "revoke", "1234").output())
        .contains("etcdserver: requested lease not found");
    assertThat(Etcdctl.run(endpoint, "lease", "grant", "9000000001").output())
        .contains("etcdserver: too large lease TTL");
    assertThat(Etcdctl.output(endpoint, "lease", "timetolive", "1234"))
        .isEqualTo("lease 0000000000001234 already expired\n");
    assertThat(Etcdctl.run(endpoint, "lease", "keep-alive", "--once", "1234").output())
        .contains("requested lease not found");
  }
}

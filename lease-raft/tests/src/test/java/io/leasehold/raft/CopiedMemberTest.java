package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.proto.v1.MembershipGrpc;
import io.leasehold.raft.proto.v1.RegisterReply.Result;
import io.leasehold.raft.proto.v1.RegisterRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests copies of a data directory: beside their member, and in place of a newer one. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class CopiedMemberTest {
  @TempDir Path root;

  private LocalCluster registered() {
    LocalCluster cluster = LocalCluster.started(root, 3);
    cluster.names().forEach(cluster::awaitMembersOnRecord);
    // Without this note a copy starts its node, which JRaft refuses beside its twin in one JVM.
    Path started = cluster.dataDirectory("n3").resolve("started");
    await("n3 has noted its URL").until(() -> !Files.readString(started).isBlank());
    cluster.makeLeader("n1");
    return cluster;
  }

  /** Restarts n3, and leaves a copy of its directory under another label. */
  private static void copyThird(LocalCluster cluster, String label) {
    cluster.stop("n3");
    cluster.copy("n3", label);
    cluster.start("n3");
    cluster.put("after the copy");
    cluster.awaitSameState();
  }

  @Test
  void copyBesideItsMemberIsMarkedAndStaysStoppedUntilTheMarkIsLifted() throws IOException {
    try (LocalCluster cluster = registered()) {
      cluster.prepareTwin("copy", "n3");
      copyThird(cluster, "copy");
      MemberRecord record = cluster.recordOf("n3", "n1");

      assertThat(cluster.startUntilItStops("copy", ClusterState.NEW, false))
          .contains(
              "a copy of the data directory of member n3, which runs at "
                  + PeerAddress.ofUrl(record.peerUrl()));

      cluster.stop("n3");
      Path mark = cluster.dataDirectory("copy").resolve("quarantine");
      assertThatThrownBy(() -> cluster.start("copy")).hasMessageContaining("rm " + mark);
      assertThat(cluster.recordOf("n3", "n1")).isEqualTo(record);

      Files.delete(mark);
      cluster.start("copy");
      await("it counts as moved").until(() -> !cluster.recordOf("n3", "n1").equals(record));
      cluster.awaitSameState();
    }
  }

  /** The copy may not know where its member is, or may not reach it. */
  @Test
  void leaderRejectsACopyPermanentlyOnlyWhileTheOriginalResponds() {
    try (LocalCluster cluster = registered()) {
      MemberRecord record = cluster.recordOf("n3", "n1");
      cluster.giveAddress("elsewhere");
      RegisterRequest request =
          RegisterRequest.newBuilder()
              .setClusterId(cluster.member("n1").clusterId())
              .setName("n3")
              .setIdentity(record.identity())
              .setPeerUrl(cluster.addresses().get("elsewhere").url())
              .setRunning(true)
              .setVersion(ClusterVersion.NEWEST)
              .setProcess(1)
              .build();
      var leader = MembershipGrpc.newBlockingStub(cluster.member("n2").network().channel("n1"));
      await("the copy is refused")
          .until(() -> leader.register(request).getResult() == Result.RUNS_ELSEWHERE);

      // Its connection to the leader lingers.
      cluster.link("n3").refuse();
      assertThat(leader.register(request).getResult()).isEqualTo(Result.TRY_AGAIN);
      assertThat(cluster.recordOf("n3", "n1")).isEqualTo(record);

      cluster.stop("n3");
      await("it has moved").until(() -> leader.register(request).getResult() == Result.DONE);
    }
  }

  @Test
  void cloneWithTheSameSettingsStopsBeforeItVotes() {
    try (LocalCluster cluster = registered()) {
      cluster.prepareTwin("clone", "n3");
      cluster.tell("clone", "n3", cluster.addresses().get("n3"));
      copyThird(cluster, "clone");
      cluster.stop("n1");
      cluster.stop("n2");

      assertThatThrownBy(() -> cluster.start("clone")).hasMessageContaining("it is a copy");
    }
  }

  @Test
  void copyFromWhenTheMemberWasAloneStopsWhenItMeetsTheOthers() {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.awaitMembersOnRecord("n1");
      cluster.stop("n1");
      cluster.copy("n1", "old");
      cluster.start("n1");
      cluster.join("n2", false, null);
      cluster.join("n3", false, null);
      cluster.awaitVoters("n1", "n2", "n3");
      cluster.stop("n1");
      cluster.copy("old", "n1");

      assertThat(cluster.startUntilItStops("n1", ClusterState.EXISTING, false))
          .contains("an old copy from when n1 was the only voter");

      cluster.assertGrants(1);
    }
  }

  @Test
  void rolledBackMemberDoesNotVoteUntilItHasCaughtUp() {
    try (LocalCluster cluster = registered()) {
      copyThird(cluster, "old");
      cluster.stop("n2");
      cluster.grant(1); // acknowledged by n1 and n3 alone
      cluster.stop("n3");
      Replica first = cluster.replica("n1");
      await("the leader steps down").until(() -> first.log().leadership().leader() == null);
      cluster.copy("old", "n3");
      cluster.start("n3");
      Path mark = cluster.dataDirectory("n3").resolve("short-log");
      await("the short log is noticed").until(() -> Files.exists(mark));
      cluster.stopAll();

      cluster.start("n2");
      cluster.start("n3");
      await("no leader without the lease")
          .during(Duration.ofMillis(5 * LocalCluster.ELECTION_TIMEOUT_MILLIS))
          .until(() -> cluster.replica("n2").log().leadership().leader() == null);

      cluster.start("n1");
      await("it has caught up").until(() -> !Files.exists(mark));
      assertThat(cluster.awaitLeader()).isEqualTo("n1");
      cluster.stop("n1");
      assertThat(cluster.replica(cluster.awaitLeader()).state().leases().get(1)).isNotNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n3"})
  void memberThatIsAliveIsNotReplaced(String leader) {
    try (LocalCluster cluster = registered()) {
      cluster.makeLeader(leader);
      MemberRecord record = cluster.recordOf("n3", "n1");
      cluster.prepareTwin("empty", "n3");

      assertThatThrownBy(() -> cluster.start("empty", ClusterState.EXISTING, true))
          .hasMessageContaining(
              "member n3 is still running at " + PeerAddress.ofUrl(record.peerUrl()));

      cluster.stop("n3");
      assertThatThrownBy(() -> cluster.start("empty", ClusterState.EXISTING, false))
          .hasMessageContaining("may not vote again");
      assertThat(cluster.recordOf("n3", "n1")).isEqualTo(record);
      assertThat(cluster.replica("n1").log().voters()).hasSize(3);
    }
  }
}

package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.state.MemberRecord;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.directory.ClusterFile;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.MemberIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the admission of members, and the handling of a member that lost its data. */
@Timeout(90)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class ClusterJoinTest {
  @TempDir Path root;

  @Test
  void allMembersRegisterSoonAfterTheStart() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      for (String name : cluster.names()) {
        cluster.awaitMembersOnRecord(name);
        assertThat(cluster.replica(name).state().members().get(0).clientUrls())
            .containsExactly("http://127.0.0.1:1/n1");
      }
    }
  }

  @Test
  void aLateMemberOfANewClusterJoinsOnceTheOthersHaveBootstrappedIt() {
    try (LocalCluster cluster = new LocalCluster(root, 3, 100_000)) {
      cluster.bootstrapWithMajority();
      CompletableFuture<Void> first = cluster.startInBackground("n1", ClusterState.NEW, false);
      CompletableFuture<Void> second = cluster.startInBackground("n2", ClusterState.NEW, false);
      resultOf(first);
      resultOf(second);
      cluster.grant(1);
      cluster.start("n3");
      cluster.awaitSameState();
      assertThat(cluster.replica("n3").state().leases().get(1)).isNotNull();
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void aWrongAddressAtAFirstStartIsForgottenOnceItIsCorrected() throws Exception {
    try (LocalCluster cluster = new LocalCluster(root, 3, 100_000)) {
      // The files left by a first member that was stopped while waiting for the other members.
      ClusterIdentity wrong =
          ClusterIdentity.ofNew(
              "test",
              Map.of(
                  "n1", new PeerAddress("localhost", cluster.link("n1").port()),
                  "n2", new PeerAddress("localhost", cluster.link("n2").port()),
                  "n3", new PeerAddress("127.0.0.1", cluster.link("n3").port())));
      Path directory = cluster.dataDirectory("n1");
      try (DataDirectory opened = DataDirectory.open(directory, "n1", wrong.id(), () -> 7)) {
        ClusterFile.write(directory, MemberIdentity.ofInitialMember(wrong, "n1"));
        opened.establish();
      }
      cluster.startAll();
      cluster.assertGrants(1);
      cluster.awaitSameState();
      assertThat(cluster.member("n1").clusterId()).isNotEqualTo(wrong.id());
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void oneMemberAloneDoesNotFoundAClusterOfThree() {
    try (LocalCluster cluster = new LocalCluster(root, 3, 100_000)) {
      cluster.bootstrapWithMajority();
      CompletableFuture<Void> first = cluster.startInBackground("n1", ClusterState.NEW, false);
      assertThatThrownBy(() -> first.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
      CompletableFuture<Void> second = cluster.startInBackground("n2", ClusterState.NEW, false);
      resultOf(first);
      resultOf(second);
      cluster.awaitLeader();
    }
  }

  @Test
  void aWipedMemberIsRefusedInOneLineAndComesBackWhenReplaced() {
    try (LocalCluster cluster = LocalCluster.started(root, 3, 20)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.grantEach(1, 60);
      String wiped = cluster.follower();
      cluster.stop(wiped);
      cluster.wipe(wiped);

      assertThatThrownBy(() -> cluster.start(wiped))
          .hasMessageContaining("member " + wiped)
          .hasMessageContaining("fix --data-dir")
          .hasMessageContaining("may not vote again")
          .hasMessageContaining("--replace-member")
          .satisfies(e -> assertThat(e.getMessage().lines()).hasSize(1));
      assertThatThrownBy(() -> cluster.start(wiped, ClusterState.EXISTING, false))
          .hasMessageContaining("may not vote again");

      cluster.start(wiped, ClusterState.NEW, true);
      cluster.awaitVoters("n1", "n2", "n3");
      cluster.awaitSameState();
      assertThat(cluster.replica(wiped).state().leases().size()).isEqualTo(60);
      assertThat(cluster.fatalLines()).isEmpty();

      // It votes again: with another member down, the majority depends on it.
      String other =
          cluster.names().stream()
              .filter(name -> !name.equals(wiped) && !name.equals(cluster.awaitLeader()))
              .findFirst()
              .orElseThrow();
      cluster.stop(other);
      cluster.assertGrants(100);

      // And it restarts like any member.
      cluster.start(other);
      cluster.stop(wiped);
      cluster.start(wiped);
      cluster.awaitSameState();
    }
  }

  @Test
  void aWipedMemberDoesNotHelpToElectALeader() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      String leader = cluster.awaitLeader();
      List<String> others = cluster.names().stream().filter(name -> !name.equals(leader)).toList();
      String stale = others.get(0);
      String wiped = others.get(1);
      cluster.stop(stale);
      cluster.grant(1); // acknowledged by the leader and the member that will be wiped
      cluster.stop(wiped);
      cluster.stop(leader);
      cluster.wipe(wiped);
      cluster.start(stale);
      CompletableFuture<Void> start = cluster.startInBackground(wiped, ClusterState.NEW, false);
      Replica survivor = cluster.replica(stale);
      // Several election timeouts: the stale member alone must not win, or the lease is lost.
      CompletableFuture<Void> led = new CompletableFuture<>();
      survivor
          .log()
          .onLeadershipChange(
              leadership -> {
                if (leadership.isLeader()) {
                  led.complete(null);
                }
              });
      assertThatThrownBy(() -> led.get(3, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
      cluster.start(leader);
      await("the lease on the stale member").until(() -> survivor.state().leases().get(1) != null);
      assertThatThrownBy(() -> resultOf(start)).hasMessageContaining("may not vote again");
    }
  }

  @Test
  void aReplaceOfAMemberThatHasItsDataIsAnOrdinaryStart() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      String follower = cluster.follower();
      MemberRecord before = cluster.recordOf(follower, follower);
      cluster.stop(follower, Duration.ofSeconds(1));
      cluster.start(follower, ClusterState.NEW, true);
      cluster.awaitSameState();
      assertThat(cluster.recordOf(follower, follower)).isEqualTo(before);
    }
  }
}

package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.member.MemberChange;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members that restart at another address with their data. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class MovedMemberTest {
  @TempDir Path root;

  @Test
  void movedMemberIsRecordedAndFoundByMembersWithOldSettings() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      long clusterId = cluster.member("n1").clusterId();
      String moved = cluster.follower();
      long memberId = cluster.member(moved).memberId(moved);
      cluster.stop(moved);
      cluster.grantEach(1, 10);
      PeerAddress address = cluster.moveAway(moved);
      cluster.tell(moved, moved, address);
      cluster.start(moved);
      cluster.awaitSameState();
      assertThat(cluster.replica(moved).state().leases().get(10)).isNotNull();
      assertThat(cluster.member(moved).clusterId()).isEqualTo(clusterId);
      assertThat(cluster.member(moved).memberId(moved)).isEqualTo(memberId);
      for (String name : cluster.names()) {
        await("the new address on record at " + name)
            .until(() -> cluster.recordOf(moved, name).peerUrl().equals(address.url()));
      }

      // All start again, the others still with the former address in their settings.
      cluster.stopAll();
      cluster.startAll();
      cluster.assertGrants(100);
      cluster.awaitSameState();
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void aMemberThatHasMoreOfTheLogFindsTheMovedOneWithoutALeader() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      String leader = cluster.awaitLeader();
      List<String> others = cluster.names().stream().filter(name -> !name.equals(leader)).toList();
      String moved = others.get(0);
      String survivor = others.get(1);
      cluster.stop(moved);
      cluster.grantEach(1, 10);
      cluster.awaitSameState();
      cluster.stop(leader);
      cluster.tell(moved, moved, cluster.moveAway(moved));
      cluster.start(moved);
      // The moved one lacks entries, so it can only vote, and has to be asked where it is now.
      assertThat(cluster.awaitLeader()).isEqualTo(survivor);
      cluster.awaitSameState();
      assertThat(cluster.replica(moved).state().leases().get(10)).isNotNull();
    }
  }

  @Test
  void membersThatMoveTogetherFindEachOtherThroughTheOneThatStayed() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.stop("n3");
      // So the one that stayed can only vote, and one of the moved members leads.
      cluster.grantEach(1, 10);
      cluster.awaitSameState();
      cluster.stopAll();
      for (String moved : List.of("n1", "n2")) {
        cluster.tell(moved, moved, cluster.moveAway(moved));
      }
      cluster.startAll();
      assertThat(cluster.awaitLeader()).isIn("n1", "n2");
      cluster.assertGrants(100);
      cluster.awaitSameState();
      assertThat(cluster.replica("n3").state().leases().size()).isEqualTo(11);
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void movedMemberFindsALeaderThatWasAddedWhileItWasAway() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      replaceN1WhileN3IsDown(cluster);
      cluster.makeLeader("n4");

      assertN3ReturnsAtAnotherAddress(cluster);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void movedMemberAsksThoseInItsSettingsIfAllThatItKnewAreGone(boolean isNeeded) {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      replaceBothOthersWhileN3IsDown(cluster);
      if (isNeeded) {
        leaveN4WithoutALeader(cluster);
      }

      assertN3ReturnsAtAnotherAddress(cluster);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void movedMemberReturnsAlthoughAnotherClusterHasTheAddressesThatItKnew(boolean isNeeded) {
    try (LocalCluster cluster = LocalCluster.started(root.resolve("own"), 3);
        LocalCluster other = LocalCluster.started(root.resolve("other"), 2)) {
      replaceBothOthersWhileN3IsDown(cluster);
      other.names().forEach(name -> cluster.link(name).pointAt(other.link(name).port()));
      if (isNeeded) {
        leaveN4WithoutALeader(cluster);
      }

      assertN3ReturnsAtAnotherAddress(cluster);
    }
  }

  @Test
  void memberLearnsOfItsRemovalFromMembersThatOnlyItsSettingsName() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      replaceBothOthersWhileN3IsDown(cluster);
      cluster.change(new MemberChange.Remove(cluster.memberId("n3")));
      cluster.awaitVoters("n4", "n5");

      assertThat(cluster.startUntilItStops("n3", ClusterState.NEW, false)).contains("was removed");
    }
  }

  private static void leaveN4WithoutALeader(LocalCluster cluster) {
    cluster.stop("n5");
    await().until(() -> cluster.replica("n4").log().leadership().leader() == null);
  }

  private static void replaceBothOthersWhileN3IsDown(LocalCluster cluster) {
    replaceN1WhileN3IsDown(cluster);
    cluster.join("n5", false, "n2");
    cluster.awaitRemoval("n2");
    cluster.awaitVoters("n3", "n4", "n5");
  }

  private static void replaceN1WhileN3IsDown(LocalCluster cluster) {
    cluster.names().forEach(cluster::awaitMembersOnRecord);
    cluster.stop("n3");
    cluster.join("n4", false, "n1");
    cluster.awaitRemoval("n1");
    cluster.awaitVoters("n2", "n3", "n4");
  }

  private static void assertN3ReturnsAtAnotherAddress(LocalCluster cluster) {
    PeerAddress address = cluster.moveAway("n3");
    cluster.tell("n3", "n3", address);

    cluster.start("n3");

    await("the new address on record")
        .until(() -> cluster.recordOf("n3", "n4").peerUrl().equals(address.url()));
    cluster.awaitSameState();
    assertThat(cluster.fatalLines()).noneMatch(line -> line.startsWith("n3"));
  }

  @Test
  void replacementFindsTheLeaderAlthoughAFollowerHasItsFormerAddress() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.stop("n1");
      cluster.tell("n1", "n1", cluster.moveAway("n1"));
      cluster.start("n1");
      cluster.makeLeader("n1");
      cluster.stop("n3");
      cluster.wipe("n3");
      cluster.tell("n3", "n3", cluster.moveAway("n3"));
      cluster.tell("n3", "n1", new PeerAddress("127.0.0.1", cluster.link("n2").port()));

      cluster.start("n3", ClusterState.NEW, true);

      cluster.awaitVoters("n1", "n2", "n3");
      assertThat(cluster.awaitLeader()).isEqualTo("n1");
    }
  }

  @Test
  void allMembersMayMoveAtOnceWhenAllAreReconfigured() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.grant(1);
      cluster.stopAll();
      for (String moved : cluster.names()) {
        PeerAddress address = cluster.moveAway(moved);
        cluster.names().forEach(name -> cluster.tell(name, moved, address));
      }
      cluster.startAll();
      cluster.assertGrants(2);
      cluster.awaitSameState();
      assertThat(cluster.replica("n1").state().leases().get(1)).isNotNull();
    }
  }

  @Test
  void aMemberWithoutDataIsReplacedInAClusterWhoseMembersMoved() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      long clusterId = cluster.member("n1").clusterId();
      cluster.stop("n1");
      PeerAddress address = cluster.moveAway("n1");
      cluster.tell("n1", "n1", address);
      cluster.start("n1");
      cluster.grantEach(1, 10);
      cluster.stop("n3");
      cluster.wipe("n3");
      // It does not know the first member's initial address.
      cluster.tell("n3", "n1", address);
      assertThatThrownBy(() -> cluster.start("n3"))
          .hasMessageContaining("bootstrapped at different addresses")
          .hasMessageContaining("--initial-cluster-state existing");
      assertThatThrownBy(() -> cluster.start("n3", ClusterState.EXISTING, false))
          .hasMessageContaining("may not vote again");
      cluster.start("n3", ClusterState.NEW, true);
      await("the replaced member votes")
          .until(() -> cluster.replica("n3").log().voters().equals(cluster.names()));
      cluster.awaitSameState();
      assertThat(cluster.member("n3").clusterId()).isEqualTo(clusterId);
      cluster.stop("n3");
      cluster.start("n3");
      cluster.awaitSameState();
      assertThat(cluster.replica("n3").state().leases().size()).isEqualTo(10);
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }
}

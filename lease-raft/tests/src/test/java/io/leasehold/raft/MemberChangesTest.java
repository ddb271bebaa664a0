package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.member.MemberChange;
import io.leasehold.raft.ClusterMembers.Answer;
import io.leasehold.raft.ClusterMembers.ChangeResult;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests adding, removing and replacing members in a running cluster. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class MemberChangesTest {
  @TempDir Path root;

  @Test
  void threeMembersBecomeFiveAndThreeAgain() {
    try (LocalCluster cluster = LocalCluster.started(root, 3, 20)) {
      cluster.grantEach(1, 50);
      long clusterId = cluster.member("n1").clusterId();
      long memberId = cluster.memberId("n2");
      cluster.join("n4", false, null);
      cluster.join("n5", false, null);
      cluster.awaitVoters("n1", "n2", "n3", "n4", "n5");
      cluster.awaitSameState();
      assertThat(cluster.replica("n5").state().leases().size()).isEqualTo(50);
      assertThat(cluster.member("n5").clusterId()).isEqualTo(clusterId);
      assertThat(cluster.member("n5").memberId("n2")).isEqualTo(memberId);

      // Five members go on without any two.
      cluster.stop("n2");
      cluster.stop("n3");
      cluster.assertGrants(100);
      cluster.start("n2");
      cluster.start("n3");
      cluster.awaitSameState();

      String leader = cluster.awaitLeader();
      assertThat(cluster.change(new MemberChange.Remove(cluster.memberId(leader))).answer())
          .isEqualTo(Answer.DONE);
      cluster.awaitRemoval(leader);
      String other = cluster.follower();
      assertThat(cluster.change(new MemberChange.Remove(cluster.memberId(other))).answer())
          .isEqualTo(Answer.DONE);
      cluster.awaitRemoval(other);
      assertThat(cluster.member(cluster.awaitLeader()).members().list()).hasSize(3);
      cluster.grant(101);

      // What is left starts again with the settings of five, and the removed ones not at all.
      List<String> left = cluster.runningNames();
      cluster.stopAll();
      for (String name : left) {
        var unused = cluster.startInBackground(name, ClusterState.NEW, false);
      }
      await("all run").until(() -> cluster.runningNames().equals(left));
      cluster.assertGrants(102);
      int lines = cluster.fatalLines().size();
      cluster.start(other);
      await("the removed member stops again").until(() -> cluster.fatalLines().size() > lines);
      assertThat(cluster.fatalLines()).last().asString().contains("was removed");
    }
  }

  @Test
  void eachMemberIsReplacedByAnother() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      long clusterId = cluster.member("n1").clusterId();
      for (int i = 1; i <= 3; i++) {
        String former = "n" + i;
        cluster.grant(i);
        cluster.join("n" + (3 + i), false, former);
        cluster.awaitRemoval(former);
      }
      cluster.awaitVoters("n4", "n5", "n6");
      cluster.awaitSameState();
      assertThat(cluster.replica("n6").state().leases().size()).isEqualTo(3);
      cluster.stopAll();
      for (String name : List.of("n4", "n5", "n6")) {
        var unused = cluster.startInBackground(name, ClusterState.NEW, false);
      }
      cluster.assertGrants(7);
      assertThat(cluster.member(cluster.awaitLeader()).clusterId()).isEqualTo(clusterId);
    }
  }

  @Test
  void memberThatIsGoneForGoodIsReplaced() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      String gone = cluster.follower();
      long goneId = cluster.memberId(gone);
      cluster.stop(gone);
      Replica leader = cluster.replica(cluster.awaitLeader());
      await("the leader misses " + gone)
          .until(() -> !leader.log().answeringVoters().contains(gone));
      // To remove another one would leave two members of which one answers.
      String healthy = cluster.follower();
      ChangeResult refused = cluster.change(new MemberChange.Remove(cluster.memberId(healthy)));
      assertThat(refused.answer()).isEqualTo(Answer.UNHEALTHY);
      assertThat(refused.detail())
          .contains("without " + healthy)
          .contains(gone + " is not responding");
      cluster.join("n4", false, gone);
      await("the new member votes in its place")
          .until(
              () ->
                  cluster.replica("n4").log().voters().contains("n4")
                      && !cluster.replica("n4").log().voters().contains(gone));
      // Its vote goes first, its record a moment later.
      await("the former member is off the record")
          .until(
              () -> cluster.change(new MemberChange.Remove(goneId)).answer() == Answer.NOT_FOUND);
      cluster.stop(healthy);
      cluster.assertGrants(1);
    }
  }

  /** JRaft starts no election timer in a learner: without one no member would lead here. */
  @Test
  void learnerThatRestartedStandsForElectionOnceItVotes() {
    try (LocalCluster cluster = LocalCluster.started(root, 2)) {
      cluster.join("n3", true, null);
      cluster.stop("n3");
      MemberChange promote = new MemberChange.Promote(cluster.memberId("n3"));
      // The leader detects a moment later that it has stopped.
      await("the learner is missed")
          .until(() -> cluster.change(promote).answer() == Answer.NOT_LEVEL);
      cluster.start("n3");
      await("the learner is promoted")
          .until(
              () ->
                  Set.of(Answer.DONE, Answer.NOT_A_LEARNER)
                      .contains(cluster.change(promote).answer()));
      cluster.awaitVoters("n1", "n2", "n3");
      assertThat(cluster.change(promote).answer()).isEqualTo(Answer.NOT_A_LEARNER);

      String leader = cluster.awaitLeader();
      String stale = leader.equals("n1") ? "n2" : "n1";
      if (leader.equals("n3")) {
        assertThat(cluster.replica("n3").log().transferLeadership("n1")).isTrue();
        leader = cluster.awaitLeaderOtherThan("n3");
        stale = leader.equals("n1") ? "n2" : "n1";
      }
      cluster.stop(stale);
      cluster.grant(1);
      cluster.stop(leader);
      cluster.start(stale);
      assertThat(cluster.awaitLeader()).isEqualTo("n3");
      cluster.assertGrants(2);
    }
  }

  /** A learner needs the election timer too: it makes a member forget a silent leader. */
  @Test
  void learnerThatRestartedNoticesARemovalThatItsLogHasMissed() {
    try (LocalCluster cluster = LocalCluster.started(root, 2)) {
      cluster.join("n3", true, null);
      cluster.awaitSameState();
      cluster.stop("n3");
      cluster.start("n3");
      await("the learner follows")
          .until(() -> cluster.replica("n3").log().leadership().leader() != null);
      cluster.link("n3").refuse();

      assertThat(cluster.change(new MemberChange.Remove(cluster.memberId("n3"))).answer())
          .isEqualTo(Answer.DONE);

      cluster.awaitRemoval("n3");
    }
  }

  @Test
  void addedMemberThatLostItsDataIsReplacedLikeAnyOther() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.join("n4", false, null);
      cluster.awaitVoters("n1", "n2", "n3", "n4");
      long memberId = cluster.memberId("n4");
      cluster.stop("n4");
      cluster.wipe("n4");
      cluster.grant(1);
      assertThatThrownBy(() -> cluster.start("n4", ClusterState.EXISTING, false))
          .hasMessageContaining("may not vote again");
      cluster.start("n4", ClusterState.EXISTING, true);
      cluster.awaitVoters("n1", "n2", "n3", "n4");
      cluster.awaitSameState();
      assertThat(cluster.member("n4").memberId("n4")).isEqualTo(memberId);
    }
  }

  @Test
  void memberThatWasNotAddedGetsInstructions() {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.giveAddress("n2");
      CompletableFuture<Void> start = cluster.startInBackground("n2", ClusterState.EXISTING, false);
      await("n2 stops waiting to be added")
          .until(
              () -> {
                cluster.skipTime("n2", Duration.ofMillis(50));
                return start.isDone();
              });
      assertThatThrownBy(() -> LocalCluster.resultOf(start))
          .hasMessageContaining("has no member at http://localhost:")
          .hasMessageContaining("leasectl member add n2 --peer-urls=http://localhost:");
    }
  }
}

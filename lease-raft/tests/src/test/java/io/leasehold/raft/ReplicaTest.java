package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.start.RaftMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the guarantees of a replica on three real members that stay up. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("cluster")
class ReplicaTest {
  private LocalCluster cluster;

  @BeforeAll
  void start(@TempDir Path root) {
    cluster = LocalCluster.started(root, 3);
  }

  @AfterAll
  void stop() {
    cluster.close();
    assertThat(cluster.fatalLines()).isEmpty();
  }

  @Test
  void membersAgreeOnLeaderClusterIdAndMemberIds() {
    String leader = cluster.awaitLeader();
    for (String name : cluster.names()) {
      RaftMember member = cluster.member(name);
      assertThat(member.replica().log().leadership().leader()).isEqualTo(leader);
      assertThat(member.replica().log().voters()).isEqualTo(cluster.names());
      assertThat(member.clusterId()).isNotZero().isEqualTo(cluster.member(leader).clusterId());
      assertThat(member.memberId(leader))
          .isNotZero()
          .isEqualTo(cluster.member(leader).memberId(leader));
    }
  }

  @Test
  void commandsOfManyThreadsAreAppliedOnceAndAnswered() throws Exception {
    String leader = cluster.awaitLeader();
    Replica replica = cluster.replica(leader);
    long term = replica.log().leadership().term();
    int threads = 4;
    int each = 250;
    long first = 1_000_000;
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    List<Future<List<CompletableFuture<ProposalResult>>>> proposals = new ArrayList<>();
    for (int t = 0; t < threads; t++) {
      long base = first + (long) t * each;
      proposals.add(
          pool.submit(
              () -> {
                List<CompletableFuture<ProposalResult>> results = new ArrayList<>();
                for (int i = 0; i < each; i++) {
                  CompletableFuture<ProposalResult> result = new CompletableFuture<>();
                  replica
                      .log()
                      .propose(new Command.Grant(base + i, 60_000), term, result::complete);
                  results.add(result);
                }
                return results;
              }));
    }
    for (int t = 0; t < threads; t++) {
      List<CompletableFuture<ProposalResult>> results = proposals.get(t).get(10, TimeUnit.SECONDS);
      long lastIndex = 0;
      for (int i = 0; i < each; i++) {
        ProposalResult result = resultOf(results.get(i));
        assertThat(result).isInstanceOf(ProposalResult.Applied.class);
        ProposalResult.Applied applied = (ProposalResult.Applied) result;
        assertThat(applied.outcome())
            .isEqualTo(new Outcome.Granted(first + (long) t * each + i, 60_000));
        assertThat(applied.index()).isGreaterThanOrEqualTo(lastIndex);
        lastIndex = applied.index();
      }
    }
    pool.shutdown();
    cluster.awaitSameState();
  }

  @Test
  void aCommandForAnotherTermIsRefused() {
    String leader = cluster.awaitLeader();
    Replica replica = cluster.replica(leader);
    CompletableFuture<ProposalResult> result = new CompletableFuture<>();
    replica
        .log()
        .propose(
            new Command.Grant(77, 60_000), replica.log().leadership().term() + 1, result::complete);
    assertThat(resultOf(result))
        .isEqualTo(new ProposalResult.Rejected(ProposalResult.Rejection.NOT_LEADER));
    assertThat(replica.state().leases().get(77)).isNull();
  }

  @Test
  void aFollowerAppendsNothing() {
    Replica follower = cluster.replica(cluster.follower());
    CompletableFuture<ProposalResult> result = new CompletableFuture<>();
    follower
        .log()
        .propose(
            new Command.Grant(78, 60_000), follower.log().leadership().term(), result::complete);
    assertThat(resultOf(result))
        .isEqualTo(new ProposalResult.Rejected(ProposalResult.Rejection.NOT_LEADER));
  }

  @Test
  void afterAReadBarrierAFollowerHasWhatWasAcknowledgedBefore() {
    Replica follower = cluster.replica(cluster.follower());
    for (long id = 2_000; id < 2_020; id++) {
      cluster.grant(id);
      awaitReadBarrier(follower);
      assertThat(follower.state().leases().get(id)).isNotNull();
      cluster.apply(new Command.Revoke(LeaseIds.of(id), RevokeCause.REQUESTED, 0));
      awaitReadBarrier(follower);
      assertThat(follower.state().leases().get(id)).isNull();
    }
  }

  /** A barrier may fail while the leadership is in motion; then it is asked for again. */
  private static void awaitReadBarrier(Replica replica) {
    await("a read barrier")
        .atMost(Duration.ofSeconds(20))
        .until(() -> resultOf(LocalCluster.readBarrier(replica)));
  }

  @Test
  void onlyTheLeaderOfATermHoldsItsLeaderLease() {
    String leader = cluster.awaitLeader();
    Replica leading = cluster.replica(leader);
    long term = leading.log().leadership().term();
    await("the lease")
        .atMost(Duration.ofSeconds(5))
        .until(() -> leading.log().isCertainlyLeader(term));
    assertThat(resultOf(LocalCluster.leaderBarrier(leading, term))).isTrue();
    assertThat(leading.log().isCertainlyLeader(term - 1)).isFalse();
    assertThat(resultOf(LocalCluster.leaderBarrier(leading, term - 1))).isFalse();
    for (String name : cluster.names()) {
      if (!name.equals(leader)) {
        assertThat(cluster.replica(name).log().isCertainlyLeader(term)).isFalse();
        assertThat(resultOf(LocalCluster.leaderBarrier(cluster.replica(name), term))).isFalse();
      }
    }
  }

  @Test
  void waitingForAnIndexEndsWhenItIsApplied() {
    String leader = cluster.awaitLeader();
    ProposalResult result = resultOf(cluster.propose(leader, new Command.Grant(79, 60_000)));
    long index = ((ProposalResult.Applied) result).index();
    Replica follower = cluster.replica(cluster.follower());
    CompletableFuture<Boolean> applied = new CompletableFuture<>();
    follower
        .log()
        .whenApplied(index, () -> applied.complete(follower.state().leases().get(79) != null));
    assertThat(resultOf(applied)).isTrue();
  }

  @Test
  void alarmsAreSeenOnEveryMember() {
    for (boolean isRaised : new boolean[] {true, false}) {
      Outcome outcome = cluster.apply(new Command.SetAlarm(-7, Alarm.CORRUPT, isRaised));
      assertThat(outcome).isEqualTo(new Outcome.AlarmSet(true));
      List<AlarmRecord> alarms = isRaised ? List.of(new AlarmRecord(-7, Alarm.CORRUPT)) : List.of();
      for (String name : cluster.names()) {
        await("alarms of " + name)
            .atMost(Duration.ofSeconds(10))
            .until(() -> cluster.replica(name).state().alarms().equals(alarms));
      }
    }
  }

  @Test
  void leadershipIsTransferredToTheMemberThatIsNamed() {
    String target = cluster.follower();
    String former = cluster.awaitLeader();
    assertThat(cluster.replica(target).log().transferLeadership(former)).isFalse();
    assertThat(cluster.replica(former).log().transferLeadership(former)).isFalse();
    assertThat(cluster.replica(former).log().transferLeadership(target)).isTrue();
    assertThat(cluster.awaitLeaderOtherThan(former)).isEqualTo(target);
  }

  @Test
  void leadershipTransferEndsTheFormerLeadersLease() {
    String former = cluster.awaitLeader();
    Replica replica = cluster.replica(former);
    long term = replica.log().leadership().term();
    replica.log().resign(LocalCluster.PATIENCE);
    String next = cluster.awaitLeaderOtherThan(former);
    assertThat(replica.log().isCertainlyLeader(term)).isFalse();
    assertThat(cluster.replica(next).log().leadership().term()).isGreaterThan(term);
    assertThat(resultOf(LocalCluster.leaderBarrier(replica, term))).isFalse();
    cluster.assertGrants(4_000);
  }
}

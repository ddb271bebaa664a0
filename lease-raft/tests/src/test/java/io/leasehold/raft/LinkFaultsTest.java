package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.raft.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests peer links that break, stall and recover. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class LinkFaultsTest {
  private static final int FAULTS = 24;
  private static final long FAULT_NANOS_MAX = 900_000_000;

  @TempDir Path root;

  @Test
  void leaderThatRefusesInboundConnectionsIsReplaced() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      String leader = cluster.awaitLeader();
      List<String> followers = cluster.followers();
      cluster.link(leader).refuse();
      await("a follower leads")
          .until(
              () ->
                  followers.stream()
                      .anyMatch(name -> cluster.replica(name).log().lessor() != null));
    }
  }

  /**
   * JRaft's replicators sleep until the log wakes them, while heartbeats go on (sofa-jraft#1271).
   */
  @Test
  void leaderWhoseReplicatorsAreNeverWokenGivesWay() throws IllegalAccessException {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      String leader = cluster.awaitLeader();
      ReplicatedLog log = cluster.replica(leader).log();
      long term = log.leadership().term();
      PeerId peer = PeerId.parsePeer(cluster.addresses().get(leader).toString());
      Object logManager =
          FieldUtils.readField(
              NodeManager.getInstance().get("leasehold", peer), "logManager", true);
      Object waiters = FieldUtils.readField(logManager, "replicators", true);
      Map<?, ?> sleeping = (Map<?, ?>) FieldUtils.readField(waiters, "waiting", true);
      await("a replicator sleeps").until(() -> dropsOne(sleeping));
      await("the other replicator sleeps").until(() -> dropsOne(sleeping));

      var unused = cluster.propose(leader, new Command.Grant(1, 600_000));

      await("a new term begins").until(() -> log.leadership().term() > term);
      cluster.assertGrants(2);
    }
  }

  private static boolean dropsOne(Map<?, ?> sleeping) {
    return sleeping.keySet().stream().anyMatch(id -> sleeping.remove(id) != null);
  }

  @Test
  void unreachableLeaderIsReplacedAndFollowsOnceHealed() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      String former = cluster.awaitLeader();
      Replica replica = cluster.replica(former);
      long term = replica.log().leadership().term();
      // The member receives nothing; its own messages still arrive, except on previously open
      // connections.
      cluster.names().stream()
          .filter(name -> !name.equals(former))
          .forEach(name -> cluster.link(name).stall());
      cluster.link(former).stall();
      await("the former leader gives up").until(() -> !replica.log().leadership().isLeader());
      assertThat(replica.log().isCertainlyLeader(term)).isFalse();
      cluster.names().forEach(name -> cluster.link(name).heal());
      cluster.awaitLeader();
      cluster.assertGrants(1);
      cluster.awaitSameState();
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void leaderKeepsLeadingAfterOneElectionTimeoutOfSilence() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      Replica replica = cluster.replica(cluster.awaitLeader());
      long stalledNanos = System.nanoTime();
      cluster.names().forEach(name -> cluster.link(name).stall());
      await("the leader gives up").until(() -> !replica.log().leadership().isLeader());
      assertThat(Duration.ofNanos(System.nanoTime() - stalledNanos))
          .isGreaterThan(Duration.ofMillis(LocalCluster.ELECTION_TIMEOUT_MILLIS));
    }
  }

  /**
   * Cuts, stalls, refusals and restarts at random, one after the other and overlapping, while
   * leases are granted; afterwards there is a leader, every acknowledged lease is there, and all
   * members hold the same state. Repeat a run with {@code -Dleasehold.seed=}.
   */
  @Test
  void faultsOfManyKindsEndWithALeaderAndOneState() {
    long seed = Long.getLong("leasehold.seed", 42);
    Random random = new Random(seed);
    List<CompletableFuture<ProposalResult>> grants = new ArrayList<>();
    try (LocalCluster cluster = LocalCluster.started(root, 3, 200)) {
      long nextLease = 1;
      for (int i = 0; i < FAULTS; i++) {
        String victim = cluster.names().get(random.nextInt(3));
        disturb(cluster, victim, random.nextInt(5));
        long until = System.nanoTime() + (long) (random.nextDouble() * FAULT_NANOS_MAX);
        while (System.nanoTime() - until < 0) {
          for (String name : cluster.runningNames()) {
            if (cluster.replica(name).log().leadership().isLeader()) {
              grants.add(cluster.propose(name, new Command.Grant(nextLease++, 600_000)));
            }
          }
          LockSupport.parkNanos(2_000_000);
        }
        if (random.nextInt(3) > 0) {
          cluster.names().forEach(name -> cluster.link(name).heal());
        }
      }
      cluster.names().forEach(name -> cluster.link(name).heal());
      cluster.startAll();
      cluster.awaitLeader();
      cluster.grant(Long.MAX_VALUE);
      cluster.awaitSameState();
      assertAcknowledgedLeasesAreThere(cluster, grants, seed);
      assertThat(cluster.fatalLines()).as("seed %d", seed).isEmpty();
    }
  }

  private static void disturb(LocalCluster cluster, String victim, int kind) {
    switch (kind) {
      case 0 -> cluster.link(victim).cut();
      case 1 -> cluster.link(victim).refuse();
      case 2 -> cluster.link(victim).stall();
      case 3 -> cluster.names().forEach(name -> cluster.link(name).cut());
      default -> {
        cluster.stop(victim);
        cluster.start(victim);
      }
    }
  }

  private static void assertAcknowledgedLeasesAreThere(
      LocalCluster cluster, List<CompletableFuture<ProposalResult>> grants, long seed) {
    int acknowledged = 0;
    for (CompletableFuture<ProposalResult> grant : grants) {
      ProposalResult result = resultOf(grant);
      if (result instanceof ProposalResult.Applied applied
          && applied.outcome() instanceof Outcome.Granted granted) {
        acknowledged++;
        for (String name : cluster.names()) {
          assertThat(cluster.replica(name).state().leases().get(granted.leaseId()))
              .as("lease %d on %s, seed %d", granted.leaseId(), name, seed)
              .isNotNull();
        }
      }
    }
    assertThat(acknowledged).as("acknowledged grants, seed %d", seed).isPositive();
  }

  @Test
  void aHealedFollowerIsBackWithinAFewElectionTimeouts() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      String follower = cluster.follower();
      String leader = cluster.awaitLeader();
      cluster.link(follower).refuse();
      // Straight to the leader: the follower will soon not know of any.
      for (int id = 1; id <= 3; id++) {
        assertThat(resultOf(cluster.propose(leader, new Command.Grant(id, 600_000))))
            .isInstanceOf(ProposalResult.Applied.class);
      }
      cluster.link(follower).heal();
      await("the follower applies again")
          .atMost(Duration.ofSeconds(5))
          .until(() -> cluster.replica(follower).state().leases().size() == 3);
    }
  }
}

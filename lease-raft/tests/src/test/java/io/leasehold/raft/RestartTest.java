package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Outcome;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.jraft.JraftReplica;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members that stop, restart, fall behind and move. */
@Timeout(90)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class RestartTest {
  @TempDir Path root;

  @Test
  void aClosingLeaderTransfersLeadershipFirst() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      String former = cluster.awaitLeader();
      long begun = System.nanoTime();
      cluster.stop(former, Duration.ofSeconds(10));
      assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(10));
      String next = cluster.awaitLeader();
      assertThat(next).isNotEqualTo(former);
      cluster.assertGrants(1);
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft/meta/raft_meta", "raft/log/CURRENT"})
  void aStartThatFailsEndsAndLeavesTheLogClosed(String damaged) throws IOException {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.assertGrants(1);
      cluster.stopAll();
      Path file = cluster.dataDirectory("n1").resolve(damaged);
      byte[] sound = Files.readAllBytes(file);
      Files.write(file, Arrays.copyOf(sound, sound.length / 2));
      assertThat(cluster.startUntilItStops("n1", ClusterState.NEW, false))
          .contains("cannot start Raft");

      Files.write(file, sound);
      cluster.start("n1");
      cluster.assertGrants(2);
    }
  }

  @Test
  void aMemberWithALoweredElectionTimeoutRefusesVotesAsLongAsBefore() throws IOException {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.assertGrants(1);
      cluster.awaitMembersOnRecord("n1");
      cluster.stopAll();
      Path file = cluster.dataDirectory("n1").resolve("election-timeout");
      assertThat(file).hasContent(String.valueOf(LocalCluster.ELECTION_TIMEOUT_MILLIS));
      Files.writeString(file, "50000\n");

      cluster.start("n1");
      LeaderStickiness stickiness = ((JraftReplica) cluster.replica("n1")).stickiness();
      cluster.skipTime("n1", Duration.ofSeconds(1));
      assertThat(stickiness.mayGrantPreVote()).isFalse();
      cluster.skipTime("n1", Duration.ofSeconds(40));
      assertThat(stickiness.mayGrantPreVote()).isTrue();
    }
  }

  @Test
  void aRestartOfAllMembersKeepsTheStateAndAppliesNothingTwice() {
    try (LocalCluster cluster = LocalCluster.started(root, 3, 20)) {
      cluster.grantEach(1, 50);
      cluster.awaitMembersOnRecord("n1");
      cluster.awaitMembershipsOnRecord("n1");
      cluster.awaitSameState();
      ReplicaMaintenance.Status before = cluster.replica("n1").maintenance().status();
      List<StoredEvents> eventsBefore = events(cluster.replica("n1"));
      cluster.stopAll();
      cluster.startAll();
      cluster.awaitLeader();
      assertThat(cluster.grant(50)).isEqualTo(new Outcome.LeaseExists(50));
      cluster.awaitSameState();
      for (String name : cluster.names()) {
        assertThat(cluster.replica(name).state().leases().size()).isEqualTo(50);
        assertThat(cluster.replica(name).state().revision()).isEqualTo(before.revision());
        // Only leader changes have been recorded since then.
        assertThat(events(cluster.replica(name)))
            .endsWith(eventsBefore.toArray(StoredEvents[]::new));
        assertThat(cluster.replica(name).maintenance().status().appliedIndex())
            .isGreaterThanOrEqualTo(before.appliedIndex());
      }
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  /** Returns what is on record of entries, the newest first. */
  private static List<StoredEvents> events(Replica replica) {
    return replica.state().eventsBefore(Long.MAX_VALUE, Integer.MAX_VALUE);
  }

  @Test
  void memberKnowsItsTermBeforeItKnowsALeader() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.grant(1);
      cluster.awaitSameState();
      long term = cluster.replica("n1").maintenance().status().term();
      cluster.stopAll();
      cluster.start("n1");
      assertThat(cluster.replica("n1").maintenance().status().term()).isGreaterThanOrEqualTo(term);
      // What the headers of answers say.
      assertThat(cluster.replica("n1").log().leadership().term()).isGreaterThanOrEqualTo(term);
    }
  }

  @Test
  void aFollowerThatMissedTheLogCatchesUpBySnapshot() {
    try (LocalCluster cluster = LocalCluster.started(root, 3, 25)) {
      cluster.grantEach(1, 5);
      String follower = cluster.follower();
      cluster.stop(follower);
      cluster.grantEach(100, 150);
      cluster.start(follower);
      cluster.awaitLeader();
      cluster.awaitSameState();
      assertThat(cluster.replica(follower).state().leases().size()).isEqualTo(155);
      assertThat(cluster.dataDirectory(follower).resolve("raft").resolve("snapshot"))
          .isNotEmptyDirectory();
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void aDamagedSnapshotOfTheLeaderStopsNoFollower() throws IOException {
    try (LocalCluster cluster = LocalCluster.started(root, 3, 40)) {
      cluster.awaitMembersOnRecord("n1");
      String follower = cluster.follower();
      cluster.stop(follower);
      String leader = cluster.awaitLeader();
      Replica leading = cluster.replica(leader);
      Path snapshots = cluster.dataDirectory(leader).resolve("raft").resolve("snapshot");
      long leases = 0;
      // After the third, the log begins behind what the follower has; and the next is far away.
      for (int i = 0; i < 3; i++) {
        long before = leading.maintenance().status().snapshotIndex();
        while (leading.maintenance().status().snapshotIndex() == before) {
          cluster.grant(++leases);
        }
        await("the snapshot is in place")
            .until(
                () -> holdsOnlyTheLast(snapshots, leading.maintenance().status().snapshotIndex()));
      }
      damageTables(snapshots);
      cluster.start(follower);
      long granted = leases;
      await("the follower has everything")
          .until(() -> cluster.replica(follower).state().leases().size() == granted);
      assertThat(leading.maintenance().metric(EngineMetric.SNAPSHOT_FILES_DAMAGED)).isPositive();
      assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  /** Tells whether the snapshot begun last is complete, and the one before it is deleted. */
  private static boolean holdsOnlyTheLast(Path snapshots, long begunAt) {
    String[] names = snapshots.toFile().list();
    return names != null
        && names.length == 1
        && names[0].startsWith("snapshot_")
        && Long.parseLong(names[0].substring("snapshot_".length())) >= begunAt;
  }

  /** Flips a byte of each table, in a copy: the state itself has the same files. */
  private static void damageTables(Path snapshots) throws IOException {
    List<Path> tables;
    try (Stream<Path> files = Files.walk(snapshots)) {
      tables = files.filter(file -> file.toString().endsWith(".sst")).toList();
    }
    assertThat(tables).isNotEmpty();
    for (Path table : tables) {
      byte[] bytes = Files.readAllBytes(table);
      bytes[bytes.length / 2] ^= 1;
      Files.delete(table);
      Files.write(table, bytes);
    }
  }

  @Test
  void aMemberThatMovedIsFoundAgain() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      String follower = cluster.follower();
      cluster.stop(follower);
      cluster.move(follower);
      cluster.grantEach(1, 5);
      cluster.start(follower);
      cluster.awaitSameState();
      assertThat(cluster.replica(follower).state().leases().size()).isEqualTo(5);
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void aClusterOfOneServesAndRestarts() {
    try (LocalCluster cluster = LocalCluster.started(root, 1, 20)) {
      cluster.grantEach(1, 30);
      Replica replica = cluster.replica("n1");
      long term = replica.log().leadership().term();
      assertThat(resultOf(LocalCluster.readBarrier(replica))).isTrue();
      assertThat(resultOf(LocalCluster.leaderBarrier(replica, term))).isTrue();
      cluster.stop("n1", Duration.ofSeconds(5));
      cluster.start("n1");
      cluster.awaitLeader();
      assertThat(cluster.grant(30)).isEqualTo(new Outcome.LeaseExists(30));
      assertThat(cluster.replica("n1").state().leases().size()).isEqualTo(30);
    }
  }
}

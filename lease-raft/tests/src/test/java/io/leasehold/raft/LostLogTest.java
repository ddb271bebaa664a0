package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Outcome;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.FileLoss;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.start.QuorumLossRecovery;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members that have lost files or the end of their log, through a crash or a cleanup job. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class LostLogTest {
  private static final long LEASE = 1000;

  @TempDir Path root;

  @Test
  void memberWithoutItsWalRefusesEachStartAndChangesNothing() throws Exception {
    try (LocalCluster cluster = withLeaseThatN3Misses()) {
      FileLoss.DELETED.hitLogFiles(cluster.dataDirectory("n2"));
      Map<Path, FileTime> before = cluster.modificationTimes("n2");

      String refusal = cluster.startUntilItStops("n2", ClusterState.NEW, false);

      assertThat(refusal).contains("*.log", "--replace-member", "leasectl recover");
      assertThat(cluster.modificationTimes("n2")).isEqualTo(before);
      try (QuorumLossRecovery survivor = QuorumLossRecovery.open(cluster.dataDirectory("n2"))) {
        assertThat(survivor.hasLostData()).isTrue();
        assertThat(survivor.withheldVote()).contains("*.log");
        assertThat(survivor.lastIndex()).isPositive().isEqualTo(survivor.appliedIndex());
      }
      assertThat(cluster.startUntilItStops("n2", ClusterState.NEW, false)).isEqualTo(refusal);
    }
  }

  /** Either the state or the synced position is enough to show the loss. */
  @ParameterizedTest
  @ValueSource(strings = {"state", "raft/last-synced"})
  void memberWithAShortenedLogVotesOnlyForACandidateWithItsEntries(String alsoLost)
      throws Exception {
    try (LocalCluster cluster = withLeaseThatN3Misses()) {
      FileLoss.HALVED.hitLogFiles(cluster.dataDirectory("n2"));
      FileUtils.forceDelete(cluster.dataDirectory("n2").resolve(alsoLost).toFile());
      cluster.start("n2");
      cluster.start("n3");

      awaitReportOfMissingEntry(cluster, "n2");
      assertThat(cluster.replica("n3").maintenance().leadsInRaft()).isFalse();

      cluster.start("n1");
      assertThat(cluster.grant(LEASE)).isEqualTo(new Outcome.LeaseExists(LEASE));
      cluster.awaitSameState();
      await("n2 has its log again")
          .until(() -> cluster.replica("n2").maintenance().missingEntry() == null);
      assertThat(cluster.replica("n2").maintenance().withheldVote()).isNull();
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void memberWithTheLongestLogDoesNotCampaignIfItsStateIsAhead() throws Exception {
    try (LocalCluster cluster = withLeaseThatN3Misses()) {
      dropLastWrite(cluster, "n2");
      cluster.start("n2");
      cluster.start("n3");

      awaitReportOfMissingEntry(cluster, "n2");
      assertThat(cluster.replica("n2").maintenance().leadsInRaft()).isFalse();
    }
  }

  @Test
  void leaderThatCrashedBeforeItsSyncElectsASuccessorWithOneFollower() throws Exception {
    try (LocalCluster cluster = started(100_000)) {
      String leader = cluster.awaitLeader();
      String follower = cluster.follower();
      cluster.grant(LEASE);
      cluster.awaitSameState();
      cluster.followers().forEach(cluster::stop);
      cluster.stop(leader);
      dropLastWrite(cluster, leader);

      cluster.start(leader);
      assertThat(cluster.replica(leader).maintenance().missingEntry()).isNotNull();
      cluster.start(follower);

      assertThat(cluster.grant(LEASE)).isEqualTo(new Outcome.LeaseExists(LEASE));
      cluster.makeLeader(leader);
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void runningMembersWriteADeletedWalAgain() throws Exception {
    try (LocalCluster cluster = started(100_000)) {
      cluster.grantEach(1, 20);
      FileLoss.DELETED.hitLogFiles(root);
      for (String name : cluster.names()) {
        Path log = cluster.dataDirectory(name).resolve("raft/log");
        await("both memtables are flushed")
            .ignoreExceptions()
            .until(() -> FileLoss.find(log, ".sst").size() == 2);
      }
      cluster.grant(LEASE);
      cluster.awaitSameState();
      cluster.names().forEach(name -> cluster.copyAsIfKilled(name, name + "-killed"));
      cluster.stopAll();
      cluster.names().forEach(name -> cluster.copy(name + "-killed", name));

      cluster.startAll();

      assertThat(cluster.replica(cluster.awaitLeader()).state().leases().size()).isEqualTo(21);
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void snapshotsAreSentAndTakenWithoutTheEmptyWalOfTheState() throws Exception {
    try (LocalCluster cluster = started(20)) {
      cluster.stop("n3");
      cluster.grantEach(1, 100);
      await("no snapshot moves its files meanwhile")
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                FileLoss.DELETED.hitLogFiles(cluster.dataDirectory("n1"));
                FileLoss.DELETED.hitLogFiles(cluster.dataDirectory("n2"));
              });

      cluster.start("n3");
      cluster.awaitSameState();
      assertThat(cluster.replica("n3").maintenance().metric(EngineMetric.SNAPSHOTS_LOADED))
          .isPositive();

      ReplicaMaintenance n1 = cluster.replica("n1").maintenance();
      long before = n1.status().appliedIndex();
      cluster.grantEach(LEASE, 25);
      await("another snapshot").until(() -> n1.status().snapshotIndex() > before);
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @Test
  void membersThatHaveAllLostTheirStartedMarkerElectALeader() throws Exception {
    try (LocalCluster cluster = started(100_000)) {
      for (String name : cluster.names()) {
        await().until(() -> cluster.replica(name).state().incarnation().id() != 0);
      }
      cluster.stopAll();
      for (String name : cluster.names()) {
        Files.delete(cluster.dataDirectory(name).resolve("started"));
      }

      cluster.startAll();

      cluster.assertGrants(LEASE);
    }
  }

  private LocalCluster started(int snapshotEntries) {
    LocalCluster cluster = LocalCluster.started(root, 3, snapshotEntries);
    cluster.names().forEach(cluster::awaitMembersOnRecord);
    cluster.names().forEach(cluster::awaitMembershipsOnRecord);
    return cluster;
  }

  /** Returns stopped members. The lease is the second entry that n3 has missed. */
  private LocalCluster withLeaseThatN3Misses() {
    LocalCluster cluster = started(100_000);
    cluster.stop("n3", LocalCluster.PATIENCE);
    cluster.grantEach(LEASE - 1, 2);
    cluster.awaitSameState();
    cluster.stop(cluster.follower());
    cluster.stopAll();
    return cluster;
  }

  /** Leaves the files of a member that had applied its last entry, but not synced it. */
  private static void dropLastWrite(LocalCluster cluster, String name) throws Exception {
    Path data = cluster.dataDirectory(name);
    Files.delete(data.resolve("raft/last-synced"));
    Path wal = FileLoss.find(data.resolve("raft/log"), ".log").get(0);
    // The log may end with records that the state does not reflect.
    while (!isStateAhead(data)) {
      Files.write(wal, Arrays.copyOf(Files.readAllBytes(wal), (int) Files.size(wal) - 1));
    }
  }

  private static boolean isStateAhead(Path data) throws RaftStartException {
    try (QuorumLossRecovery stopped = QuorumLossRecovery.open(data)) {
      return stopped.missingEntry() != null;
    }
  }

  /** The report follows several election timeouts without a leader. */
  private static void awaitReportOfMissingEntry(LocalCluster cluster, String name) {
    assertThat(
            await(name + " reports its log")
                .until(cluster.replica(name).maintenance()::withheldVote, Objects::nonNull))
        .contains("no candidate has that entry");
  }
}

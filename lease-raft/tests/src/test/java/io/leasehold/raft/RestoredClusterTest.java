package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.state.RestoreMarker;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.start.QuorumLossRecovery;
import io.leasehold.raft.start.RestoredMember;
import io.leasehold.raft.state.RestoreSettings;
import io.leasehold.raft.state.StateCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests clusters restored from the state of another cluster. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class RestoredClusterTest {
  private static final RandomSource RANDOM = new Random(7)::nextLong;
  private static final long LEASE = 7;
  private static final ByteArray LOCK = ByteArray.utf8("locks/nightly");
  private static final long BUMP_MIN = 1_000_000_000;

  @TempDir Path root;

  private static long put(LocalCluster cluster, ByteArray key, long leaseId) {
    Outcome outcome =
        cluster.apply(
            new Command.Transact(
                Transaction.of(new TxnOp.Put(key, key, leaseId, false, false, false))));
    assertThat(outcome).isInstanceOf(Outcome.Transacted.class);
    return ((Outcome.Transacted) outcome).revision();
  }

  private static VersionedKeyValue key(Replica replica, ByteArray key) {
    try (KeyReadTransaction keys = replica.state().openKeys()) {
      return keys.get(key, keys.revision());
    }
  }

  private static RestoreSettings now() {
    return new RestoreSettings(
        new RestoreMarker(Environment.ofProcess().wallClock().millis(), 0), Duration.ZERO);
  }

  @Test
  void wholeClusterIsRestoredWithoutRevisionsGoingBack() throws RaftStartException {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.grant(LEASE);
      long token = put(cluster, LOCK, LEASE);
      long clusterId = cluster.member("n1").clusterId();
      long incarnation = cluster.replica(cluster.awaitLeader()).state().incarnation().id();
      cluster.awaitSameState();
      try (StateCopy copy = cluster.replica("n2").maintenance().copyState()) {
        long lost = put(cluster, ByteArray.utf8("after the backup"), 0);
        cluster.stopAll();
        for (String name : cluster.names()) {
          cluster.wipe(name);
          RestoredMember member =
              new RestoredMember(
                  cluster.dataDirectory(name),
                  name,
                  cluster.addresses(),
                  LocalCluster.TOKEN,
                  "5f0c",
                  Set.copyOf(cluster.names()));
          assertThat(member.clusterIdBySettings()).isEqualTo(copy.summary().clusterId());
          member.create(copy, now(), RANDOM);
        }
        cluster.startAll();
        cluster.awaitLeader();
        assertThat(put(cluster, ByteArray.utf8("next"), 0)).isGreaterThan(lost + BUMP_MIN);
      }
      cluster.awaitSameState();
      for (String name : cluster.names()) {
        assertThat(cluster.member(name).clusterId()).isNotEqualTo(clusterId);
        assertThat(cluster.replica(name).state().incarnation().id()).isNotIn(0L, incarnation);
        assertThat(cluster.replica(name).state().incarnation().predecessors())
            .containsExactly(incarnation);
        try (StateCopy again = cluster.replica(name).maintenance().copyState()) {
          assertThat(again.summary().servedClusterId()).isEqualTo(cluster.member(name).clusterId());
        }
        assertThat(key(cluster.replica(name), LOCK).createRevision()).isEqualTo(token);
        assertThat(cluster.replica(name).state().leases().get(LEASE)).isNotNull();
      }

      // A member that loses its data gets the state from the others.
      String wiped = cluster.follower();
      cluster.stop(wiped);
      cluster.wipe(wiped);
      cluster.start(wiped, ClusterState.NEW, true);
      cluster.awaitSameState();
      assertThat(key(cluster.replica(wiped), LOCK).createRevision()).isEqualTo(token);
      cluster.stopAll();
      cluster.startAll();
      cluster.assertGrants(100);
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void survivorStartsANewClusterWithItsWholeLogAndOtherMembersJoinEmpty(boolean byThemselves)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.grant(LEASE);
      long token = put(cluster, LOCK, LEASE);
      cluster.awaitSameState();
      cluster.stopAll();
      Path directory = cluster.dataDirectory("n1");
      try (QuorumLossRecovery survivor = QuorumLossRecovery.open(directory)) {
        assertThat(survivor.name()).isEqualTo("n1");
        assertThat(survivor.names()).containsExactly("n1", "n2", "n3");
        assertThat(survivor.members()).hasSize(3);
        assertThat(survivor.lastIndex()).isGreaterThanOrEqualTo(survivor.appliedIndex());
        assertThat(survivor.lastTerm()).isPositive();
        assertThat(recover(cluster, survivor)).isEqualTo(token);
        assertThat(survivor.former().resolve("raft")).exists();
      }
      cluster.start("n1");
      assertThat(cluster.awaitLeader()).isEqualTo("n1");
      assertThat(cluster.replica("n1").log().voters()).containsExactly("n1");
      assertThat(put(cluster, ByteArray.utf8("next"), 0)).isGreaterThan(BUMP_MIN);

      // A member of the former cluster detects the mismatch and stops without disrupting the new
      // cluster.
      long term = cluster.replica("n1").log().leadership().term();
      cluster.start("n2");
      await("the former member stops")
          .until(
              () ->
                  cluster.fatalLines().stream()
                      .anyMatch(line -> line.contains("belongs to cluster")));
      cluster.stop("n2");
      assertThat(cluster.replica("n1").log().leadership().term()).isEqualTo(term);

      // They join together, and n3 meets n2 before that knows the new cluster.
      cluster.link("n1").refuse();
      if (byThemselves) {
        cluster.autoReplace();
      }
      List<CompletableFuture<Void>> starts = new ArrayList<>();
      for (String name : List.of("n2", "n3")) {
        cluster.wipe(name);
        starts.add(cluster.startInBackground(name, ClusterState.NEW, !byThemselves));
      }
      await("neither stops the other")
          .during(Duration.ofSeconds(1))
          .until(() -> starts.stream().noneMatch(CompletableFuture::isDone));
      cluster.link("n1").heal();
      if (byThemselves) {
        // The leader steps down before the second voter has anything, and must be elected again.
        ReplicatedLog log = cluster.replica("n1").log();
        await("a second voter")
            .pollInterval(Duration.ofMillis(1))
            .until(() -> log.voters().size() > 1);
        cluster.names().forEach(name -> cluster.link(name).stall());
        await("n1 steps down").until(() -> !log.leadership().isLeader());
        cluster.names().forEach(name -> cluster.link(name).heal());
      }
      starts.forEach(LocalCluster::resultOf);
      cluster.awaitVoters("n1", "n2", "n3");
      cluster.awaitSameState();
      assertThat(key(cluster.replica("n3"), LOCK).createRevision()).isEqualTo(token);
      cluster.stop("n1");
      cluster.assertGrants(100);
    }
  }

  @Test
  void memberThatHasRejoinedIsNotStoppedByOneThatDoesNotKnowTheNewClusterYet() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.stopAll();
      try (QuorumLossRecovery survivor = QuorumLossRecovery.open(cluster.dataDirectory("n1"))) {
        recover(cluster, survivor);
      }
      cluster.wipe("n2");
      cluster.wipe("n3");
      cluster.start("n1");
      cluster.start("n2", ClusterState.NEW, true);
      cluster.awaitVoters("n1", "n2");
      cluster.stopAll();

      // n2 finds only n3, which reaches nobody.
      cluster.link("n2").refuse();
      CompletableFuture<Void> third = cluster.startInBackground("n3", ClusterState.NEW, true);
      cluster.start("n2");
      await("neither stops the other")
          .during(Duration.ofSeconds(2))
          .until(() -> cluster.fatalLines().isEmpty() && !third.isDone());

      cluster.link("n2").heal();
      cluster.start("n1");
      LocalCluster.resultOf(third);
      cluster.awaitVoters("n1", "n2", "n3");
    }
  }

  /** Begins a new cluster from the stopped n1, and returns the revision that it had. */
  private long recover(LocalCluster cluster, QuorumLossRecovery survivor) throws Exception {
    // In place of a file.
    Path spare = root.resolve("spare");
    long revision;
    try (StateCopy copy = survivor.copyState()) {
      revision = copy.summary().revision();
      new RestoredMember(spare, "n1", cluster.addresses(), "spare", "5f0c", Set.of("n1"))
          .create(copy, now(), RANDOM);
    }
    try (QuorumLossRecovery saved = QuorumLossRecovery.open(spare);
        StateCopy copy = saved.copyState()) {
      survivor.begin(copy, now(), "5f0c", RANDOM);
    }
    return revision;
  }

  @Test
  void memberFromAnotherBackupStopsAloneAndNamesBoth() throws RaftStartException {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      restoreAll(cluster, name -> name.equals("n1") ? "Monday's backup" : "Tuesday's backup");

      assertThat(cluster.awaitFatalLine("n1", "Monday's backup")).contains("Tuesday's backup");
      cluster.assertGrants(1);
      assertThat(cluster.fatalLines()).hasSize(1);
    }
  }

  @Test
  void twoInitialMembersThatStartEmptyStopAndTheRestoredOneRunsOn() throws RaftStartException {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      restoreAll(cluster, name -> "5f0c");
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.awaitSameState();
      List<String> emptied = List.of("n1", "n2");
      cluster.stopAll();
      emptied.forEach(cluster::wipe);
      cluster.bootstrapWithMajority();
      emptied.stream()
          .map(name -> cluster.startInBackground(name, ClusterState.NEW, false))
          .toList()
          .forEach(LocalCluster::resultOf);
      cluster.assertGrants(1);

      cluster.start("n3");

      emptied.forEach(name -> cluster.awaitFatalLine(name, "bootstrapped by mistake"));
      await("n3 runs on")
          .during(Duration.ofSeconds(1))
          .until(() -> cluster.fatalLines().size() == 2);
    }
  }

  private static void restoreAll(LocalCluster cluster, UnaryOperator<String> backupOf)
      throws RaftStartException {
    try (StateCopy copy = cluster.replica(cluster.awaitLeader()).maintenance().copyState()) {
      cluster.stopAll();
      for (String name : cluster.names()) {
        cluster.wipe(name);
        new RestoredMember(
                cluster.dataDirectory(name),
                name,
                cluster.addresses(),
                LocalCluster.TOKEN,
                backupOf.apply(name),
                Set.copyOf(cluster.names()))
            .create(copy, now(), RANDOM);
      }
    }
    cluster.names().forEach(cluster::start);
  }

  @Test
  void survivorKnowsTheMembersThatOnlyItsLogRecords() throws Exception {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.join("n2", false, null);
      cluster.awaitVoters("n1", "n2");
      cluster.awaitSameState();
      cluster.stopAll();
      // As after a crash before the first snapshot.
      Path directory = cluster.dataDirectory("n2");
      Files.move(directory.resolve("state"), root.resolve("lost"));
      try (QuorumLossRecovery survivor = QuorumLossRecovery.open(directory)) {
        assertThat(survivor.appliedIndex()).isZero();
        assertThat(survivor.names()).containsExactly("n1", "n2");
        assertThat(survivor.members()).hasSize(2);
      }
      assertThat(files(directory)).doesNotContain("restored");
    }
  }

  @Test
  void directoryThatIsInUseIsLeftAlone() throws Exception {
    Path directory = root.resolve("n1");
    Files.createDirectories(directory.resolve("something"));
    try (LocalCluster cluster = LocalCluster.started(root.resolve("cluster"), 1);
        StateCopy copy = cluster.replica("n1").maintenance().copyState()) {
      RestoredMember member =
          new RestoredMember(directory, "n1", cluster.addresses(), "t", "5f0c", Set.of("n1"));
      assertThatThrownBy(() -> member.create(copy, now(), RANDOM))
          .isInstanceOf(RaftStartException.class)
          .hasMessageContaining("is not empty");
      assertThat(files(directory)).containsExactly("something");
      assertThatThrownBy(() -> QuorumLossRecovery.open(cluster.dataDirectory("n1")))
          .hasMessageContaining("another member runs");
      assertThatThrownBy(() -> QuorumLossRecovery.open(directory))
          .hasMessageContaining("not a member's data directory");
    }
  }

  private static Stream<String> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList().stream();
    }
  }
}

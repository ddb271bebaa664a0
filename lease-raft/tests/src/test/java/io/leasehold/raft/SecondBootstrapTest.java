package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.command.Command;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.storage.RocksStateStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests clusters that have the same settings and different incarnations, and wrong first settings.
 */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class SecondBootstrapTest {
  private static final String MISTAKE = "bootstrapped by mistake";

  @TempDir Path root;

  @Test
  void initialMemberOfAGrownClusterThatStartsEmptyStopsWhenItMeetsTheOthers() {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.join("n2", false, null);
      cluster.join("n3", false, null);
      cluster.awaitVoters("n1", "n2", "n3");
      cluster.stop("n1");
      cluster.wipe("n1");
      cluster.grantEach(1, 5);
      Replica real = cluster.replica("n2");

      cluster.link("n1").refuse();
      cluster.forget("n1", "n2");
      cluster.forget("n1", "n3");
      cluster.start("n1");
      Replica second = cluster.replica("n1");
      await("it bootstraps the cluster again").until(() -> second.log().lessor() != null);
      assertThat(cluster.member("n1").clusterId()).isEqualTo(cluster.member("n2").clusterId());
      resultOf(cluster.propose("n1", new Command.Grant(99, 600_000)));
      cluster.link("n1").heal();

      cluster.awaitFatalLine("n1", MISTAKE);
      assertThat(second.state().leases().get(1)).isNull();
      assertThatThrownBy(() -> cluster.start("n1")).hasMessageContaining(MISTAKE);
      cluster.assertGrants(99);
      assertThat(real.state().leases().get(5)).isNotNull();
    }
  }

  @Test
  void wipedMemberThatBootstrapsANewClusterStopsWhenOldPeersConnect() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.awaitSameState();
      cluster.stop("n1");
      cluster.wipe("n1");
      cluster.forget("n1", "n2");
      cluster.forget("n1", "n3");
      cluster.link("n1").refuse();
      cluster.start("n1");
      assertThat(cluster.member("n1").clusterId()).isNotEqualTo(cluster.member("n2").clusterId());
      cluster.link("n1").heal();

      cluster.awaitFatalLine("n1", MISTAKE);
      cluster.assertGrants(1);
    }
  }

  @Test
  void emptyInitialMemberWithAnotherClusterIdStopsAlthoughTheOtherVoterHasNoLeader() {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.join("n2", false, null);
      cluster.awaitVoters("n1", "n2");
      cluster.awaitSameState();
      cluster.stop("n1");
      cluster.copy("n1", "real");
      cluster.wipe("n1");
      await("n2 has no leader")
          .until(() -> cluster.replica("n2").log().leadership().leader() == null);
      cluster.link("n1").refuse();
      cluster.forget("n1", "n2");
      cluster.tell("n1", "n1", new PeerAddress("127.0.0.1", cluster.link("n1").port()));
      cluster.start("n1");
      assertThat(cluster.member("n1").clusterId()).isNotEqualTo(cluster.member("n2").clusterId());
      cluster.link("n1").heal();

      await("one stops").until(() -> !cluster.fatalLines().isEmpty());
      assertThat(cluster.fatalLines()).singleElement().asString().contains(MISTAKE);
      cluster.stop("n1");
      cluster.copy("real", "n1");
      cluster.start("n1");
      cluster.assertGrants(1);
      assertThat(cluster.fatalLines()).hasSize(1);
    }
  }

  @Test
  void twoEmptyInitialMembersOfThreeStopWhenTheThirdReturns() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.names().forEach(cluster::awaitMembershipsOnRecord);
      // n3 crashes: it keeps only what its state has flushed.
      await("the records are on disk")
          .ignoreExceptions()
          .until(() -> hasFlushedAllRecords(cluster));
      cluster.stopAll();
      cluster.copy("crashed", "n3");
      cluster.wipe("n1");
      cluster.wipe("n2");
      cluster.bootstrapWithMajority();
      List.of("n1", "n2").stream()
          .map(name -> cluster.startInBackground(name, ClusterState.NEW, false))
          .toList()
          .forEach(LocalCluster::resultOf);
      cluster.grantEach(10, 20);
      await("both have registered")
          .until(() -> cluster.replica("n1").state().members().size() == 2);

      cluster.start("n3");

      await("both stop").until(() -> cluster.fatalLines().size() == 2);
      assertThat(cluster.fatalLines()).allMatch(line -> line.contains(MISTAKE));
      assertThat(cluster.replica("n1").state().members()).hasSize(2);
      assertThat(cluster.replica("n3").state().leases().size()).isZero();
    }
  }

  private static boolean hasFlushedAllRecords(LocalCluster cluster) {
    cluster.copy("n3", "crashed");
    try (RocksStateStore state =
        RocksStateStore.open(cluster.dataDirectory("crashed").resolve("state"))) {
      List<MemberRecord> records = new ArrayList<>();
      state.records().forEachMember(records::add);
      return records.size() == 3;
    }
  }

  @Test
  void staleDirectoryOfAWipedClusterStopsOnlyItsOwnMember() {
    try (LocalCluster cluster = LocalCluster.started(root, 3)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.grantEach(1, 30); // its log is the longer one
      cluster.stopAll();
      cluster.copy("n3", "old");
      cluster.names().forEach(cluster::wipe);
      cluster.startAll();
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.makeLeader("n1");
      cluster.stop("n3");
      cluster.copy("old", "n3");

      assertThat(cluster.startUntilItStops("n3", ClusterState.NEW, false))
          .contains("belongs to another incarnation");

      cluster.assertGrants(1);
      assertThat(cluster.fatalLines()).hasSize(1);
    }
  }

  @Test
  void memberThatRanAloneRefusesToBootstrapALargerCluster() {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.stop("n1");
      cluster.giveAddress("n2");
      cluster.giveAddress("n3");

      assertThatThrownBy(() -> cluster.start("n1"))
          .hasMessageContaining(
              "holds a cluster of n1 alone, but --initial-cluster names n1, n2, n3");

      cluster.start("n1", ClusterState.EXISTING, false);
      cluster.assertGrants(1);
    }
  }

  @Test
  void initialMemberWithAnotherListStopsAlone() {
    try (LocalCluster cluster = new LocalCluster(root, 3, 100_000)) {
      cluster.bootstrapWithMajority();
      cluster.tell("n1", "n1", new PeerAddress("127.0.0.1", cluster.link("n1").port()));
      CompletableFuture<Void> odd = cluster.startInBackground("n1", ClusterState.NEW, false);
      CompletableFuture<Void> second = cluster.startInBackground("n2", ClusterState.NEW, false);
      await("neither can know yet who is wrong")
          .during(Duration.ofSeconds(1))
          .until(() -> !odd.isDone() && !second.isDone());

      cluster.start("n3");

      resultOf(second);
      assertThatThrownBy(() -> resultOf(odd)).hasMessageContaining("--initial-cluster");
      cluster.assertGrants(1);
      assertThat(cluster.fatalLines()).isEmpty();
    }
  }
}

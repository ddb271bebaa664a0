package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.leasehold.raft.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests who votes after members have missed a change, or have restarted in the middle of one. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
class VotersOverTimeTest {
  @TempDir Path root;

  @Test
  void memberThatStartsFromASnapshotOfAJointConfigurationProvesNothingAlone() throws IOException {
    try (LocalCluster cluster = LocalCluster.started(root, 1, 40)) {
      cluster.join("n2", false, null);
      cluster.join("n3", false, null);
      cluster.awaitVoters("n1", "n2", "n3");
      long grown = cluster.replica("n1").status().lastLogIndex();
      for (int id = 1; cluster.replica("n1").status().snapshotIndex() <= grown; id++) {
        cluster.grant(id);
      }
      cluster.makeLeader("n2"); // a stable configuration follows the snapshot
      cluster.awaitSameState();
      cluster.stop("n1");
      makeSnapshotsJoint(cluster.dataDirectory("n1"), cluster.addresses().get("n1"));

      cluster.start("n1");
      Replica first = cluster.replica("n1");
      assertThat(first.voters()).hasSize(3);
      cluster.makeLeader("n1");
      long term = first.leadership().term();
      cluster.stop("n2");
      cluster.stop("n3");
      // JRaft itself steps down later than the leader lease ends.
      await("the leader lease ends").until(() -> !first.isCertainlyLeader(term));
      assertThat(resultOf(LocalCluster.leaderBarrier(first, term))).isFalse();
    }
  }

  /** Changes snapshots to what JRaft writes between the two entries of a change of voters. */
  private static void makeSnapshotsJoint(Path directory, PeerAddress formerVoter)
      throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("raft/snapshot"))) {
      for (Path file : files.filter(path -> path.endsWith("__raft_snapshot_meta")).toList()) {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        assertThat(table.loadFromFile(file.toString())).isTrue();
        table.setMeta(table.getMeta().toBuilder().addOldPeers(formerVoter.toString()).build());
        assertThat(table.saveToFile(file.toString())).isTrue();
      }
    }
  }

  @Test
  void memberThatMissedAReplacementElectsTheNewVoterAndCopiesItsSnapshot() {
    try (LocalCluster cluster = LocalCluster.started(root, 3, 10)) {
      cluster.names().forEach(cluster::awaitMembersOnRecord);
      cluster.awaitMembershipsOnRecord("n1");
      cluster.stop("n3");
      cluster.makeLeader("n1");
      cluster.join("n4", false, "n2");
      cluster.awaitFatalLine("n2", "was removed");
      cluster.grantEach(1, 60);
      cluster.stop("n1");

      cluster.forget("n3", "n4");
      cluster.start("n3");

      assertThat(cluster.awaitLeader()).isEqualTo("n4");
      cluster.assertGrants(100);
    }
  }

  @Test
  void onlyVoterIsReplaced() {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.grant(1);
      cluster.join("n2", false, "n1");
      cluster.awaitFatalLine("n1", "was removed");
      cluster.awaitVoters("n2");
      cluster.assertGrants(2);
      assertThat(cluster.replica("n2").leases().get(1)).isNotNull();
    }
  }

  @Test
  void learnerOfASingleVoterAppliesItsLogAfterACrashWithoutAWrite() throws IOException {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.join("n2", true, null);
      // No lease: the leader would write its checkpoints.
      cluster.put("key");
      long hash = cluster.replica("n1").stateHash();
      cluster.awaitSameState();
      cluster.stop("n2");
      // A crash loses the state that was not flushed.
      FileUtils.deleteDirectory(cluster.dataDirectory("n2").resolve("state").toFile());

      cluster.start("n2");

      await("the log is applied again").until(() -> cluster.replica("n2").stateHash() == hash);
    }
  }
}

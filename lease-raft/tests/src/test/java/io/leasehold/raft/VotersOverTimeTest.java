package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.util.ThreadId;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.directory.ClusterIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.commons.lang3.reflect.MethodUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who votes after members have missed a change, or have restarted in the middle of one. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class VotersOverTimeTest {
  @TempDir Path root;

  @Test
  void leaderStartedFromAJointConfigSnapshotStillNeedsAQuorum() throws IOException {
    try (LocalCluster cluster = LocalCluster.started(root, 1, 40)) {
      cluster.join("n2", false, null);
      cluster.join("n3", false, null);
      cluster.awaitVoters("n1", "n2", "n3");
      long grown = cluster.replica("n1").maintenance().status().lastLogIndex();
      for (int id = 1;
          cluster.replica("n1").maintenance().status().snapshotIndex() <= grown;
          id++) {
        cluster.grant(id);
      }
      cluster.makeLeader("n2"); // a stable configuration follows the snapshot
      cluster.awaitSameState();
      cluster.stop("n1");
      makeSnapshotsJoint(cluster.dataDirectory("n1"), cluster.addresses().get("n1"));

      cluster.start("n1");
      Replica first = cluster.replica("n1");
      assertThat(first.log().voters()).hasSize(3);
      cluster.makeLeader("n1");
      long term = first.log().leadership().term();
      cluster.stop("n2");
      cluster.stop("n3");
      // JRaft itself steps down later than the leader lease ends.
      await("the leader lease ends").until(() -> !first.log().isCertainlyLeader(term));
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
      cluster.awaitRemoval("n2");
      cluster.grantEach(1, 60);
      cluster.stop("n1");

      cluster.forget("n3", "n4");
      cluster.start("n3");

      assertThat(cluster.awaitLeader()).isEqualTo("n4");
      cluster.assertGrants(100);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followerGetsAnotherSnapshotAfterJraftHasDiscardedTheAnswerToOne(boolean heartbeatFails)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.started(root, 1, 10)) {
      cluster.join("n2", true, null);
      PeerAddress learner = ClusterIdentity.raftAddressOf(cluster.memberId("n2"));
      cluster.stop("n2");
      for (int id = 1;
          cluster.replica("n1").maintenance().metric(EngineMetric.SNAPSHOTS_SAVED) < 4;
          id++) {
        cluster.grant(id);
      }
      cluster.link("n1").stall(); // so that the copy takes a while
      cluster.start("n2");
      Node leader =
          NodeManager.getInstance()
              .get("leasehold", PeerId.parsePeer(cluster.addresses().get("n1").toString()));
      ReplicatorGroup group =
          (ReplicatorGroup) FieldUtils.readField(leader, "replicatorGroup", true);
      await("a snapshot is being sent")
          .until(
              () ->
                  discardsAnswer(
                      group.getReplicator(PeerId.parsePeer(learner.toString())), heartbeatFails));

      cluster.link("n1").heal();

      cluster.put("after the snapshot");
      cluster.awaitSameState();
    }
  }

  /**
   * Does what JRaft does when a probe fails that it had sent before a snapshot, and then when a
   * heartbeat times out.
   */
  private static boolean discardsAnswer(ThreadId id, boolean heartbeatFails)
      throws ReflectiveOperationException {
    Object replicator = id == null ? null : id.lock();
    if (replicator == null) {
      return false;
    }
    try {
      boolean isSending = FieldUtils.readField(replicator, "reader", true) != null;
      if (isSending) {
        MethodUtils.invokeMethod(replicator, true, "resetInflights");
        if (heartbeatFails) {
          Status late = new Status(RaftError.ETIMEDOUT, "the follower is slow");
          MethodUtils.invokeMethod(
              replicator, true, "onHeartbeatReturned", id, late, null, null, 0L);
        }
      }
      return isSending;
    } finally {
      id.unlock();
    }
  }

  @Test
  void onlyVoterIsReplaced() {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.grant(1);
      cluster.join("n2", false, "n1");
      cluster.awaitRemoval("n1");
      cluster.awaitVoters("n2");
      cluster.assertGrants(2);
      assertThat(cluster.replica("n2").state().leases().get(1)).isNotNull();
    }
  }

  @Test
  void learnerOfASingleVoterAppliesItsLogAfterACrashWithoutAWrite() throws IOException {
    try (LocalCluster cluster = LocalCluster.started(root, 1)) {
      cluster.join("n2", true, null);
      // No lease: the leader would write its checkpoints.
      cluster.put("key");
      long hash = cluster.replica("n1").state().stateHash();
      cluster.awaitSameState();
      cluster.stop("n2");
      // A crash loses the state that was not flushed.
      FileUtils.deleteDirectory(cluster.dataDirectory("n2").resolve("state").toFile());

      cluster.start("n2");

      await("the log is applied again")
          .until(() -> cluster.replica("n2").state().stateHash() == hash);
    }
  }
}

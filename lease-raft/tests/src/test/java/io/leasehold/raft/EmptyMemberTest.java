package io.leasehold.raft;

import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.LocalCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that empty members with default settings neither form nor join the wrong cluster. */
@Timeout(90)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class EmptyMemberTest {
  @TempDir Path root;

  @Test
  void aMajorityWithoutItsDisksFormsNoClusterWhileTheThirdIsAbsent() {
    try (LocalCluster cluster = new LocalCluster(root, 3, 100_000)) {
      CompletableFuture<Void> first = cluster.startInBackground("n1", ClusterState.NEW, false);
      CompletableFuture<Void> second = cluster.startInBackground("n2", ClusterState.NEW, false);
      assertWaits(CompletableFuture.anyOf(first, second));

      cluster.start("n3");
      resultOf(CompletableFuture.allOf(first, second));
      cluster.assertGrants(1);
    }
  }

  @Test
  void oneWrongAddressDoesNotLeadIntoANeighbourWithTheSameToken() {
    try (LocalCluster ours = LocalCluster.started(root.resolve("ours"), 3);
        LocalCluster theirs = LocalCluster.started(root.resolve("theirs"), 3)) {
      ours.names().forEach(ours::awaitMembersOnRecord);
      theirs.names().forEach(theirs::awaitMembersOnRecord);
      // A running member of that name would refuse a replacement.
      theirs.stop("n3");
      theirs.assertGrants(1);
      ours.stop("n3");
      ours.wipe("n3");
      ours.tell("n3", "n1", theirs.addresses().get("n1"));
      CompletableFuture<Void> start = ours.startInBackground("n3", ClusterState.NEW, true);
      assertWaits(start);

      // Only its own cluster answers now.
      theirs.stopAll();
      resultOf(start);
      assertThat(ours.member("n3").clusterId()).isEqualTo(ours.member("n2").clusterId());
    }
  }

  private static void assertWaits(CompletableFuture<?> start) {
    assertThatThrownBy(() -> start.get(2, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
  }
}

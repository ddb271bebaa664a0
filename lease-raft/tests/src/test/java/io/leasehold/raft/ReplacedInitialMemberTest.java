package io.leasehold.raft;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Command;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.cluster.LocalCluster;
import io.leasehold.raft.start.QuorumLossRecovery;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the replacement of a member that the start of the log names as the only voter. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class ReplacedInitialMemberTest {
  @AutoClose private final LocalCluster cluster;

  ReplacedInitialMemberTest(@TempDir Path root) {
    cluster = LocalCluster.started(root, 1);
  }

  @BeforeEach
  void growAndLoseTheInitialMember() {
    ByteArray value = ByteArray.utf8("v".repeat(200_000));
    for (int i = 0; i < 60; i++) {
      TxnOp put = new TxnOp.Put(ByteArray.utf8("key" + i), value, 0, false, false, false);
      cluster.apply(new Command.Transact(Transaction.of(put)));
    }
    cluster.join("n2", false, null);
    cluster.join("n3", false, null);
    cluster.awaitVoters("n1", "n2", "n3");
    cluster.stop("n1");
    cluster.wipe("n1");
  }

  @Test
  void replacementCatchesUpAndVotes() {
    cluster.start("n1", ClusterState.EXISTING, true);
    assertVotesAgain();
  }

  @ParameterizedTest
  @ValueSource(ints = {350_000, 11_000_000})
  void replacementThatIsCutOffNeverCampaigns(int bytes) throws RaftStartException {
    cluster.link("n1").refuseAfter(bytes);
    cluster.start("n1", ClusterState.EXISTING, true);
    await("the link is cut").until(cluster.link("n1")::isRefusing);
    assertDoesNotCampaign();

    cluster.stop("n1");
    try (QuorumLossRecovery half = QuorumLossRecovery.open(cluster.dataDirectory("n1"))) {
      assertThat(half.knowsMembers()).isFalse();
    }
    cluster.start("n1");
    assertDoesNotCampaign();

    cluster.link("n1").heal();
    assertVotesAgain();
  }

  private void assertDoesNotCampaign() {
    Replica replacement = cluster.replica("n1");
    await("it neither leads nor raises its term")
        .during(Duration.ofMillis(5 * LocalCluster.ELECTION_TIMEOUT_MILLIS))
        .failFast(replacement.maintenance()::leadsInRaft)
        .until(
            () ->
                replacement.log().leadership().term()
                    <= cluster.replica("n2").log().leadership().term());
  }

  private void assertVotesAgain() {
    await("it has joined")
        .failFast(() -> assertThat(cluster.fatalLines()).isEmpty())
        .until(() -> !Files.exists(cluster.dataDirectory("n1").resolve("joining")));
    cluster.awaitVoters("n1", "n2", "n3");
    cluster.makeLeader("n1");
    cluster.stop("n2");
    cluster.assertGrants(1);
    assertThat(cluster.fatalLines()).isEmpty();
  }
}

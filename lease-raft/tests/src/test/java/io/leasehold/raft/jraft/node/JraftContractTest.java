package io.leasehold.raft.jraft.node;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.cluster.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.command.Command;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.cluster.LocalCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests undocumented behaviour of JRaft that no other test reaches; see "Upgrading libraries". */
@Tag("cluster")
final class JraftContractTest {
  private static final Command COMMAND = new Command.NoOp();

  @AutoClose private final LocalCluster cluster;
  private final String leader;
  private final NodeImpl node;

  JraftContractTest(@TempDir Path root) {
    cluster = LocalCluster.started(root, 3);
    leader = cluster.awaitLeader();
    node = (NodeImpl) NodeManager.getInstance().get(RaftSettings.GROUP, peer(leader));
  }

  private PeerId peer(String name) {
    return RaftSettings.peer(cluster.addresses().get(name));
  }

  @Test
  void entryDuringATransferIsRejectedForLackOfALeaderNotForOverload() {
    String target = cluster.follower();
    cluster.awaitSameState();
    cluster.stop(target);
    ProposalResult result =
        await("a proposal meets the transfer")
            .until(
                () -> {
                  assertThat(node.transferLeadershipTo(peer(target)).isOk()).isTrue();
                  return resultOf(cluster.propose(leader, COMMAND));
                },
                ProposalResult.Rejected.class::isInstance);
    assertThat(result).isEqualTo(new ProposalResult.Rejected(Rejection.NOT_LEADER));
  }

  @Test
  void entryAppendedBeforeAStepDownHasAnUnknownOutcome() {
    NodeInternals internals = new NodeInternals(node);
    cluster.followers().forEach(name -> cluster.link(name).stall());
    long before = internals.lastIndex();
    CompletableFuture<ProposalResult> result = cluster.propose(leader, COMMAND);
    await("the entry is appended").until(() -> internals.lastIndex() > before);
    internals.stepDown(cluster.replica(leader).log().leadership().term());
    assertThat(node.isLeader()).isFalse();
    assertThat(resultOf(result)).isInstanceOf(ProposalResult.Unknown.class);
    assertThat(internals.committedIndex()).isLessThan(internals.lastIndex());
  }

  @Test
  void nothingIsAppendedInATermAfterAnUnknownOutcome() {
    NodeInternals internals = new NodeInternals(node);
    ReplicatedLog log = cluster.replica(leader).log();
    long term = log.leadership().term();
    cluster.followers().forEach(name -> cluster.link(name).stall());
    long before = internals.lastIndex();
    CompletableFuture<ProposalResult> repeated = new CompletableFuture<>();
    log.propose(COMMAND, term, unknown -> log.propose(COMMAND, term, repeated::complete));
    await("the entry is appended").until(() -> internals.lastIndex() > before);
    internals.stepDown(term);
    assertThat(resultOf(repeated)).isEqualTo(new ProposalResult.Rejected(Rejection.NOT_LEADER));
  }
}

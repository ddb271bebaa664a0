package io.leasehold.raft.jraft.health;

import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.LogProgress;
import io.leasehold.raft.jraft.lead.CommitIndexNotifier;
import io.leasehold.raft.jraft.node.NodeInternals;
import io.leasehold.raft.jraft.node.RaftNode;
import io.leasehold.raft.jraft.node.RaftSettings;
import java.util.function.LongSupplier;

/** Implements {@link LogProgress} from the node's log and the applied state. */
public record NodeProgress(
    RaftNode node, LongSupplier applied, LongSupplier applySteps, CommitIndexNotifier commitNotices)
    implements LogProgress {
  @Override
  public boolean isOpen() {
    return node.get() != null;
  }

  @Override
  public long heldIndex() {
    return Math.max(Math.max(node.logIndexAtStart(), node.syncedIndex()), appliedIndex());
  }

  @Override
  public long durableIndex() {
    return Math.min(node.syncedIndex(), appliedIndex());
  }

  @Override
  public long appliedIndex() {
    return applied.getAsLong();
  }

  @Override
  public boolean isWriting() {
    return node.pendingWrite() != 0;
  }

  @Override
  public long syncMicros() {
    return node.syncMicros();
  }

  @Override
  public boolean isReplayed() {
    return isOpen()
        && Math.max(appliedIndex(), node.index(NodeInternals::appliedIndex))
            >= Math.min(node.logIndexAtStart(), node.index(NodeInternals::lastIndex));
  }

  @Override
  public long acknowledgedBy(PeerAddress follower) {
    return commitNotices.acknowledgedBy(RaftSettings.peer(follower));
  }
}

package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.Status;
import io.leasehold.raft.EngineMetric;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.jraft.apply.LocalState;
import io.leasehold.raft.jraft.health.EngineHealth;
import io.leasehold.raft.jraft.health.NodeProgress;
import io.leasehold.raft.jraft.node.NodeInternals;
import io.leasehold.raft.propose.ProposalBatcher;
import io.leasehold.raft.state.StateCopy;
import io.leasehold.raft.storage.db.RocksSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Implements {@link ReplicaMaintenance} with JRaft's node and the store. */
record JraftMaintenance(
    ReplicaContext context,
    NodeParts raft,
    JraftState state,
    NodeProgress progress,
    EngineHealth health,
    LogCompactor logCompactor,
    ProposalBatcher proposals,
    ClusterIdentity cluster)
    implements ReplicaMaintenance {
  @Override
  public void defragment() {
    state.local().store().defragment(state.directory().space().freeBytes());
  }

  @Override
  public boolean snapshotAwaitsEntry() {
    return logCompactor.snapshotAwaitsEntry();
  }

  @Override
  public long diskBytes() {
    return state.directory().space().totalBytes();
  }

  @Override
  public boolean lacksDiskSpace() {
    return state.directory().space().isShort();
  }

  @Override
  public void flushLargeMemtables() {
    raft.node.flushLargeMemtable();
    if (metric(EngineMetric.ROCKSDB_MEMTABLE_BYTES) > RocksSettings.IDLE_MEMTABLE_BYTES_MAX) {
      state.local().store().flushSoon();
    }
  }

  @Override
  public StateCopy copyState() {
    long clusterId = ClusterIdentity.ofNew(cluster.token(), cluster.raftAddresses()).id();
    return state
        .local()
        .store()
        .copy(clusterId, cluster.id(), state.directory().space().freeBytes());
  }

  @Override
  public @Nullable String stall() {
    return health.stall();
  }

  @Override
  public long backlog() {
    return health.backlog();
  }

  @Override
  public boolean isReplaying() {
    return health.isReplaying();
  }

  @Override
  public boolean leadsInRaft() {
    return raft.node.isLeader();
  }

  @Override
  public boolean followsLeader() {
    return raft.leadership.followsLeader();
  }

  @Override
  public @Nullable String withheldVote() {
    String reason = withheldFromAll();
    return reason != null ? reason : raft.missingEntries.finding();
  }

  @Override
  public @Nullable LogPosition missingEntry() {
    return progress.isOpen() && withheldFromAll() == null ? raft.node.missingEntry() : null;
  }

  private @Nullable String withheldFromAll() {
    return context.votingRight().reasonWithheld(progress.heldIndex(), raft.voters.names());
  }

  @Override
  public List<String> refusals() {
    return context.refusals().current();
  }

  @Override
  public Status status() {
    LocalState.Applied applied = state.local().applied();
    return new Status(
        Math.max(raft.leadership.leadership().term(), applied.term()),
        Math.max(raft.node.index(NodeInternals::lastIndex), applied.index()),
        Math.max(raft.node.index(NodeInternals::committedIndex), applied.index()),
        applied.index(),
        logCompactor.snapshotIndex(),
        applied.stateHash(),
        applied.revision(),
        state.local().store().sizeBytes());
  }

  @Override
  public LogPosition lastEntry() {
    LogPosition applied = state.local().applied().position();
    LogPosition last = raft.node.lastEntry();
    return last.index() <= applied.index() ? applied : applied.max(last);
  }

  @Override
  public long metric(EngineMetric metric) {
    return switch (metric) {
      case PROPOSALS_QUEUED -> proposals.queued();
      case PROPOSAL_ENTRIES_IN_FLIGHT -> proposals.inFlight();
      case LOG_WRITE_MICROS -> raft.node.logWriteMicros();
      case DISK_FREE_BYTES -> state.directory().space().freeBytes();
      case SNAPSHOTS_SAVED -> state.local().snapshots().saved();
      case SNAPSHOTS_LOADED -> state.local().snapshots().loaded();
      case SNAPSHOT_FILES_DAMAGED -> raft.node.damagedSnapshotFiles();
      default -> state.local().store().metric(metric);
    };
  }
}

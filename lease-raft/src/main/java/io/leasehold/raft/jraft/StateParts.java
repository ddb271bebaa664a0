package io.leasehold.raft.jraft;

import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.jraft.apply.AppliedWaiters;
import io.leasehold.raft.jraft.apply.CommittedKeyChanges;
import io.leasehold.raft.jraft.apply.LocalState;
import io.leasehold.raft.jraft.apply.ObservableCommitIndex;
import io.leasehold.raft.jraft.lead.LeaseChangeForwarder;
import io.leasehold.raft.jraft.snapshot.Snapshots;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.db.LogPreallocation;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Opens the applied state, and builds the parts that need nothing else. */
final class StateParts {
  final LeaseChangeForwarder leaseChanges = new LeaseChangeForwarder();
  final ObservableCommitIndex observableIndex = new ObservableCommitIndex();
  final AppliedWaiters waiters = new AppliedWaiters();
  final LocalState local;
  final Roster roster;
  private final ExecutorService snapshotWriter =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("snapshot-writer", true));

  StateParts(ReplicaContext context, MemberIdentity member) {
    DataDirectory directory = context.directory();
    RocksStateStore store = RocksStateStore.open(directory.state());
    if (directory.space().freeBytes() < store.sizeBytes() + LogPreallocation.FREE_BYTES_MIN) {
      // A compaction that the opening has started could fill the disk while the log opens. Once one
      // has failed for lack of space, RocksDB starts only those that fit.
      store.awaitCompactions();
    }
    CommittedKeyChanges keyChanges = new CommittedKeyChanges();
    local =
        new LocalState(
            new LeaseStateMachine(store.records(), store.keys(), leaseChanges, keyChanges),
            store,
            keyChanges,
            new Snapshots(store, snapshotWriter, context.fatal()));
    roster = new Roster(member, context.config().initialCluster(), local::memberships);
  }

  long appliedIndex() {
    return local.applied().index();
  }

  void close() {
    snapshotWriter.shutdown();
    local.store().close();
  }
}

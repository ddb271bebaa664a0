package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.Node;
import io.leasehold.raft.EngineMetric;
import io.leasehold.raft.EngineSettings;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.health.DiskSpaceGuard;
import io.leasehold.raft.jraft.log.BoundedLogManager;
import io.leasehold.raft.jraft.node.NodeInternals;
import io.leasehold.raft.jraft.snapshot.LogLimits;
import io.leasehold.raft.jraft.snapshot.LogRetention;
import io.leasehold.raft.jraft.snapshot.SnapshotTables;
import io.leasehold.raft.jraft.snapshot.SnapshotTrigger;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.time.PeriodicCheck;
import io.leasehold.raft.time.Pulse;

/**
 * Bounds the Raft log on disk: takes snapshots when {@link SnapshotTrigger} says so, and cuts the
 * log where {@link LogRetention} says so. Checks on a worker, each second and as the log grows.
 */
final class LogCompactor {
  private static final long CHECK_MILLIS = 1_000;
  private static final long CHECK_BYTES = 1 << 20;

  /** Room for the small files of a snapshot. */
  private static final long SNAPSHOT_FILES_BYTES = 1 << 20;

  private final EngineSettings settings;
  private final DataDirectory directory;
  private final RocksStateStore store;
  private final NodeParts raft;
  private final DiskSpaceGuard spaceGuard;
  private final PeriodicCheck check;
  private final SnapshotTrigger trigger;
  private final LogRetention retention = new LogRetention();
  private SnapshotTables tables = SnapshotTables.NONE;

  /** What had been added to the log when its growth last caused a check. Apply thread. */
  private long checkedBytes;

  LogCompactor(ReplicaContext context, StateParts applied, NodeParts raft, WritePath writes) {
    this.settings = context.config().engine();
    this.directory = context.directory();
    this.store = applied.local.store();
    this.raft = raft;
    this.spaceGuard = writes.spaceGuard;
    this.check = new PeriodicCheck(context.workers(), () -> true, this::check);
    this.trigger = new SnapshotTrigger(context.clock(), check::runSoon);
  }

  void start(Pulse pulse) {
    check.start(pulse, CHECK_MILLIS);
  }

  void stop() {
    check.stop();
  }

  /** Returns the index of the newest snapshot; 0 if there is none. Any thread. */
  long snapshotIndex() {
    BoundedLogManager log = raft.node.log();
    return log == null ? 0 : log.snapshotIndex();
  }

  boolean snapshotAwaitsEntry() {
    return trigger.awaitsEntry();
  }

  /** Entries up to this one are in the state. Apply thread; does not block. */
  void applied(long index) {
    BoundedLogManager log = raft.node.log();
    if (log == null) {
      return;
    }
    long addedBytes = log.sizes().addedBytes();
    if (addedBytes - checkedBytes >= CHECK_BYTES) {
      checkedBytes = addedBytes;
      // Large values can fill a small disk within a second.
      spaceGuard.checkSoon();
      check.runSoon();
    } else if (index - log.snapshotIndex() >= settings.snapshotEntries() && trigger.isReady()) {
      check.runSoon();
    }
  }

  private void check() {
    Node node = raft.node.get();
    BoundedLogManager log = raft.node.log();
    if (node == null || log == null) {
      return;
    }
    // Unknown free space is the largest number, to which nothing can be added.
    long freeBytes = Math.min(directory.space().freeBytes(), Long.MAX_VALUE / 2);
    LogLimits limits =
        new LogLimits(
            settings.snapshotEntries(),
            settings.quotaBytes(),
            freeBytes + log.sizes().bytesAfter(0));
    // A snapshot writes the memtables, and a failed write stops the member.
    if (freeBytes > store.metric(EngineMetric.ROCKSDB_MEMTABLE_BYTES) + SNAPSHOT_FILES_BYTES) {
      trigger.check(node, limits, () -> changes(log));
    }
    cut(log, limits);
    if (directory.space().isShort()) {
      // Each follower that copies an older snapshot keeps that snapshot's tables on this disk.
      raft.replicators.endTransfersBefore(log.snapshotIndex());
    }
  }

  private SnapshotTrigger.Changes changes(BoundedLogManager log) {
    SnapshotTables last = tables(log);
    long applied = raft.node.index(NodeInternals::appliedIndex);
    long unappliedBytes = log.sizes().bytesAfter(applied);
    return new SnapshotTrigger.Changes(
        applied - last.index(),
        log.sizes().bytesAfter(last.index()) - unappliedBytes,
        last.obsoleteBytes(directory.state()));
  }

  private void cut(BoundedLogManager log, LogLimits limits) {
    LogRetention.Log current =
        new LogRetention.Log(
            log.getFirstLogIndex() - 1,
            log.possibleCuts(),
            raft.node.index(NodeInternals::appliedIndex),
            log.sizes()::bytesAfter);
    long cut =
        retention.cut(current, limits, raft.replicators.followerIndexes(), tables(log).bytes());
    if (cut > current.cutIndex()) {
      log.cutAt(cut);
      raft.replicators.endTransfersBefore(cut);
    }
  }

  private SnapshotTables tables(BoundedLogManager log) {
    long index = log.snapshotIndex();
    if (tables.index() != index) {
      tables = SnapshotTables.read(directory.raftSnapshot(), index);
    }
    return tables;
  }
}

package io.leasehold.raft.jraft.node;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.codec.LogEntryCodecFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.log.DiskWrite;
import io.leasehold.raft.jraft.log.RaftLogStorage;
import io.leasehold.raft.jraft.log.StorageFault;
import io.leasehold.raft.jraft.log.TermTracker;
import io.leasehold.raft.jraft.log.TimedLogStorage;
import io.leasehold.raft.jraft.snapshot.MemberSnapshotStorage;
import io.leasehold.raft.jraft.snapshot.Snapshots;
import io.leasehold.raft.storage.RocksStateStore;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Creates the log, vote and snapshot storage of this member's JRaft node. */
final class MemberStorageFactory extends DefaultJRaftServiceFactory {
  private final TermTracker terms;
  private final DataDirectory directory;
  private final StorageFault fault;
  private final MemberSnapshotStorage snapshots;

  private final LongConsumer logWritten;
  private volatile @Nullable TimedLogStorage log;
  private final DiskWrite logWrite;
  private Consumer<RaftLogStorage> beforeLog = storage -> {};

  /**
   * @param fault receives the cause of a log write failure
   * @param raftOptions the node's options
   * @param workers may block for the duration of a snapshot transfer
   * @param logWritten receives the nanoseconds that each write of the log took
   */
  MemberStorageFactory(
      TermTracker terms,
      DataDirectory directory,
      StorageFault fault,
      RaftOptions raftOptions,
      Executor workers,
      NanoClock clock,
      LongConsumer logWritten) {
    this.logWritten = logWritten;
    this.logWrite = new DiskWrite(clock, terms.syncTime(), 1);
    this.fault = fault;
    this.terms = terms;
    this.directory = directory;
    this.snapshots =
        new MemberSnapshotStorage(
            directory.raftSnapshot().toString(),
            raftOptions,
            workers,
            snapshot -> RocksStateStore.verify(snapshot.resolve(Snapshots.FOLDER)));
  }

  /** Returns the storage of snapshots, which JRaft initialises. */
  MemberSnapshotStorage snapshots() {
    return snapshots;
  }

  /** As {@link RaftLogStorage#syncedIndex}; 0 before the log is opened. */
  long syncedIndex() {
    TimedLogStorage current = log;
    return current == null ? 0 : current.syncedIndex();
  }

  /** Closes the log, which JRaft leaves open if its start fails before the state machine's. */
  void closeLog() {
    TimedLogStorage current = log;
    if (current != null) {
      current.shutdown();
    }
  }

  void flushLargeMemtable() {
    TimedLogStorage current = log;
    if (current != null) {
      current.flushLargeMemtable();
    }
  }

  void replaceLostWal() {
    TimedLogStorage current = log;
    if (current != null) {
      current.replaceLostWal();
    }
  }

  /** Sets what runs on the starting thread just before JRaft opens the log. */
  void beforeLog(Consumer<RaftLogStorage> action) {
    beforeLog = action;
  }

  /** Returns the writes to the log. */
  DiskWrite logWrite() {
    return logWrite;
  }

  /** Returns the recent log write latency in microseconds; 0 before the first write. */
  long logWriteMicros() {
    TimedLogStorage current = log;
    return current == null ? 0 : current.averageMicros();
  }

  @Override
  public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
    return terms.createRaftMetaStorage(uri, options);
  }

  @Override
  public SnapshotStorage createSnapshotStorage(NodeOptions options) {
    return snapshots;
  }

  @Override
  public LogStorage createLogStorage(String uri, RaftOptions options) {
    TimedLogStorage created = new TimedLogStorage(directory, options, fault, logWrite, logWritten);
    log = created;
    return created;
  }

  /** JRaft calls this after it has created its log manager, and before it initialises it. */
  @Override
  public LogEntryCodecFactory createLogEntryCodecFactory() {
    beforeLog.accept(Objects.requireNonNull(log));
    return super.createLogEntryCodecFactory();
  }

  /**
   * Returns the last entry in the log. Its term is 0 if the log is empty; the log then starts after
   * the applied state.
   */
  LogPosition lastEntry() {
    TimedLogStorage created = log;
    return created == null ? LogPosition.NONE : created.positionOf(created.getLastLogIndex());
  }
}

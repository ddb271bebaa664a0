package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.state.LeaseChangeListener;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.raft.codec.CorruptEntryException;
import io.leasehold.raft.codec.EntryCodec;
import io.leasehold.raft.codec.EntryCodec.LoggedEntry;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.log.RaftLogStorage;
import io.leasehold.raft.jraft.log.RaftLogStorageOptions;
import io.leasehold.raft.jraft.log.StorageFault;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.jraft.snapshot.Snapshots;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.db.RocksDbLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the log and the last snapshot of a stopped member. Used by one thread. */
public final class OfflineLogReplay implements AutoCloseable {
  private static final int ENTRIES_PER_COMMIT = 256;
  private static final long BYTES_PER_COMMIT = 8 << 20;

  private static final LeaseChangeListener NO_RESPONSE =
      new LeaseChangeListener() {
        @Override
        public void granted(Lease lease) {}

        @Override
        public void revoked(List<Lease> leases) {}

        @Override
        public void checkpointed(List<Lease> leases) {}
      };

  private final RaftLogStorage log;
  private final long snapshotIndex;
  private final long snapshotTerm;
  private final @Nullable Path snapshotState;
  private boolean isClosed;

  private OfflineLogReplay(
      RaftLogStorage log, long index, long term, @Nullable Path snapshotState) {
    this.log = log;
    this.snapshotIndex = index;
    this.snapshotTerm = term;
    this.snapshotState = snapshotState;
  }

  /** Opens the log of a directory, which this process has locked. */
  public static OfflineLogReplay open(DataDirectory directory) throws IOException {
    RocksDbLoader.load(directory.root());
    RaftLogStorageOptions.ensureSet();
    LocalSnapshotStorage snapshots = OfflineSnapshots.open(directory);
    long index = 0;
    long term = 0;
    Path state = null;
    SnapshotReader reader = snapshots.open();
    if (reader != null) {
      try (reader) {
        SnapshotMeta meta = reader.load();
        if (meta == null) {
          throw new IOException(reader.getPath() + ": the snapshot is damaged");
        }
        index = meta.getLastIncludedIndex();
        term = meta.getLastIncludedTerm();
        state = Path.of(reader.getPath(), Snapshots.FOLDER);
      }
    }
    StorageFault fault = new StorageFault(directory.raftMeta());
    RaftLogStorage log =
        new RaftLogStorage(
            directory.raftLog().toString(), new RaftOptions(), directory.logReset(), fault);
    LogStorageOptions options = new LogStorageOptions();
    options.setGroupId(RaftSettings.GROUP);
    options.setConfigurationManager(new ConfigurationManager());
    options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
    if (!log.init(options)) {
      throw new IOException(fault.describe(directory.raftLog() + ": cannot be read", ""));
    }
    return new OfflineLogReplay(log, index, term, state);
  }

  private boolean hasEntries() {
    return log.getLastLogIndex() > snapshotIndex;
  }

  /** Returns the index of the last entry, committed or not. */
  public long lastIndex() {
    return hasEntries() ? log.getLastLogIndex() : snapshotIndex;
  }

  /** Returns the term of the last entry. */
  public long lastTerm() {
    return hasEntries() ? log.getTerm(log.getLastLogIndex()) : snapshotTerm;
  }

  /**
   * Applies everything that the store lacks, up to the last entry, whether it was committed or not.
   *
   * @param store the member's state, or a copy of it
   */
  public void applyTo(RocksStateStore store) throws IOException {
    Path newer = snapshotState;
    if (newer != null && store.appliedIndex() < snapshotIndex) {
      store.replaceWith(newer);
    }
    LeaseStateMachine machine =
        new LeaseStateMachine(store.records(), store.keys(), NO_RESPONSE, KeyListener.NONE);
    machine.reload();
    long last = lastIndex();
    long bytes = 0;
    for (long index = store.appliedIndex() + 1; index <= last; index++) {
      LogEntry entry = log.getEntry(index);
      if (entry == null || entry.isCorrupted()) {
        throw new IOException(
            "log entry " + index + " is missing or damaged (last index: " + last + ")");
      }
      long term = entry.getId().getTerm();
      if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
        apply(machine, entry, index);
        bytes += entry.getData().remaining();
      }
      if (index == last || index % ENTRIES_PER_COMMIT == 0 || bytes >= BYTES_PER_COMMIT) {
        bytes = 0;
        store.commit(index, term);
      }
    }
  }

  private static void apply(LeaseStateMachine machine, LogEntry entry, long index)
      throws IOException {
    try {
      LoggedEntry logged = EntryCodec.read(entry.getReadOnlyData());
      var unused =
          machine.apply(index, entry.getId().getTerm(), logged.timeMillis(), logged.commands());
    } catch (CorruptEntryException e) {
      throw new IOException("log entry " + index + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Closes the log. Further calls do nothing. */
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      log.shutdown();
    }
  }
}

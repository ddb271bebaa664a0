package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.state.LeaseChangeListener;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.raft.codec.CorruptEntryException;
import io.leasehold.raft.codec.EntryCodec;
import io.leasehold.raft.codec.EntryCodec.LoggedEntry;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.log.LogSalvage;
import io.leasehold.raft.jraft.log.StoredLog;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.db.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/** Applies the last snapshot and the log of a stopped member, and changes neither. Stateless. */
public final class OfflineLogReplay {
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

  private OfflineLogReplay() {}

  /**
   * Applies everything that the store lacks, whether it was committed or not. Ends before the first
   * entry that is lost or damaged.
   *
   * @param directory is locked by this process
   * @param store a copy of the member's state
   * @param scratch a folder for temporary files, which the caller deletes
   * @return why the log could not be read as it is; null if it could
   */
  public static @Nullable String applyTo(
      DataDirectory directory, RocksStateStore store, Path scratch) throws IOException {
    long snapshotIndex = OfflineSnapshots.open(directory).getLastSnapshotIndex();
    if (store.appliedIndex() < snapshotIndex) {
      store.replaceWith(OfflineSnapshots.state(directory, snapshotIndex));
    }
    if (directory.logReset().isDisconnected()) {
      return null;
    }
    String damage = tryReplay(directory.raftLog(), store);
    if (damage != null) {
      for (Path remains : LogSalvage.assemble(directory.raftLog(), scratch)) {
        if (tryReplay(remains, store) == null) {
          break;
        }
      }
    }
    return damage;
  }

  /** Returns the damage that has ended the replay; null if there was none. */
  private static @Nullable String tryReplay(Path folder, RocksStateStore store) throws IOException {
    try (StoredLog log = StoredLog.openReadOnly(folder)) {
      long term = log.term(store.appliedIndex());
      // With another term, the log still has entries that a later leader has replaced.
      if (term == 0 || term == store.appliedTerm()) {
        replay(log, store);
      }
      return null;
    } catch (RocksDBException e) {
      String why = folder + ": " + Database.reason(e);
      if (!Database.isDamage(e)) {
        throw new IOException(why, e);
      }
      return why;
    }
  }

  private static void replay(StoredLog log, RocksStateStore store)
      throws IOException, RocksDBException {
    LeaseStateMachine machine =
        new LeaseStateMachine(store.records(), store.keys(), NO_RESPONSE, KeyListener.NONE);
    machine.reload();
    long index = store.appliedIndex();
    long term = store.appliedTerm();
    long bytes = 0;
    try {
      LogEntry entry = log.entry(index + 1);
      // After a reset, JRaft's log has a placeholder of term 0.
      while (entry != null && entry.getId().getTerm() >= term) {
        index++;
        term = entry.getId().getTerm();
        if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
          apply(machine, entry, index);
          bytes += entry.getData().remaining();
        }
        if (index % ENTRIES_PER_COMMIT == 0 || bytes >= BYTES_PER_COMMIT) {
          bytes = 0;
          store.commit(index, term);
        }
        entry = log.entry(index + 1);
      }
    } finally {
      store.commit(index, term);
    }
  }

  private static void apply(LeaseStateMachine machine, LogEntry entry, long index)
      throws IOException {
    try {
      LoggedEntry logged = EntryCodec.read(entry.getReadOnlyData());
      machine.apply(index, entry.getId().getTerm(), logged.timeMillis(), logged.commands());
    } catch (CorruptEntryException e) {
      throw new IOException("log entry " + index + " cannot be read: " + e.getMessage(), e);
    }
  }
}

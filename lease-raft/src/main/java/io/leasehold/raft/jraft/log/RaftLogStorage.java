package io.leasehold.raft.jraft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.LogResetMarker;
import io.leasehold.raft.directory.SyncedPosition;
import io.leasehold.raft.jraft.internals.JraftInternals;
import io.leasehold.raft.storage.db.RocksSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the Raft log in RocksDB, survives a crash during a log reset and the loss of its WAL, and
 * records the cause of failures.
 *
 * <p>JRaft writes from its disk thread and reads from any thread.
 */
public class RaftLogStorage extends RocksDBLogStorage {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLogStorage.class);

  private static final byte[] UNUSED_KEY = "meta/unused".getBytes(StandardCharsets.UTF_8);

  private static final String UNKNOWN = ": the log cannot be written; see the errors above";

  /** What an entry takes on disk besides its data. */
  private static final int ENTRY_OVERHEAD_BYTES = 48;

  private final LogSizes sizes = new LogSizes();
  private final String path;
  private final LogResetMarker reset;
  private final StorageFault fault;
  private final WalFiles wal;
  private final WalLossDetector walLoss;
  private final SyncedPosition syncedPosition;

  /**
   * The data entry appended last; null after any other change. JRaft reads the last entry for every
   * heartbeat to learn its term, and would load it from disk and compute its checksum each time.
   */
  private volatile @Nullable LogEntry last;

  private volatile @Nullable LogEntry lastWritten;
  private volatile long syncedIndex;

  public RaftLogStorage(DataDirectory directory, RaftOptions options, StorageFault fault) {
    super(directory.raftLog().toString(), options);
    this.path = directory.raftLog().toString();
    this.reset = directory.logReset();
    this.fault = fault;
    this.wal = new WalFiles(directory.raftLog());
    this.walLoss = new WalLossDetector(wal);
    this.syncedPosition = directory.syncedPosition();
  }

  /** Returns a lower bound of the last index on disk, without reading it. Any thread. */
  public long syncedIndex() {
    return syncedIndex;
  }

  /** Returns the very entry that was appended and synced last, even if it was replaced since. */
  @Nullable LogEntry lastWritten() {
    return lastWritten;
  }

  LogSizes sizes() {
    return sizes;
  }

  @Override
  public boolean init(LogStorageOptions options) {
    try {
      reset.resume();
      if (!recoverWal()) {
        return false;
      }
      if (super.init(options)) {
        wal.afterOpen();
        walLoss.reset();
        syncedIndex = getLastLogIndex();
        countTables();
        reset.end();
        return true;
      }
      fault.note(reasonOfOpening());
    } catch (IOException e) {
      fault.note(path + ": cannot open the log: " + e);
    }
    return false;
  }

  private boolean recoverWal() {
    try {
      wal.recover();
      return true;
    } catch (IOException e) {
      fault.note(Exceptions.message(e));
      return false;
    }
  }

  /** Counts the entries that the log was opened with. Opening has written them all to tables. */
  private void countTables() {
    for (LiveFileMetaData table : Objects.requireNonNull(database()).getLiveFilesMetaData()) {
      if (Arrays.equals(table.columnFamilyName(), RocksDB.DEFAULT_COLUMN_FAMILY)) {
        sizes.add(
            Math.min(syncedIndex, ByteBuffer.wrap(table.largestKey()).getLong()), table.size());
      }
    }
  }

  /** Closes the log if it is open; JRaft's own method fails otherwise. */
  @Override
  public synchronized void shutdown() {
    if (database() != null) {
      try {
        replaceLostWal();
      } catch (StateStoreException e) {
        LOG.error("{}", Exceptions.message(e));
      }
      super.shutdown();
      wal.afterClose();
      syncedPosition.close();
    }
  }

  /**
   * Writes the memtables to disk and starts a new WAL, if a WAL file is lost. Blocks. Excludes what
   * closes the database, but not appends.
   *
   * @throws StateStoreException if the entries of a lost file cannot be written again
   */
  public synchronized void replaceLostWal() {
    RocksDB db = database();
    if (db == null || !db.isOwningHandle()) {
      return;
    }
    try {
      String loss = walLoss.check(db);
      if (loss != null) {
        LOG.error(
            "{}: {} while it held entries of the Raft log; writing them to disk again. Exclude the data directory from cleanup jobs and log rotation",
            path,
            loss);
        flushAll(db);
        walLoss.reset();
      }
    } catch (IOException e) {
      // For example, no file descriptor is free. That proves no loss.
      LOG.debug("{}: cannot check the WAL files: {}", path, e.toString());
    } catch (RocksDBException e) {
      throw new StateStoreException(path + ": " + Exceptions.message(e), e);
    }
  }

  private void flushAll(RocksDB db) throws RocksDBException {
    ColumnFamilyHandle configurations =
        (ColumnFamilyHandle) JraftInternals.STORAGE_CONFIGURATIONS.get(this);
    try (WriteOptions synced = new WriteOptions().setSync(true);
        FlushOptions options = new FlushOptions().setAllowWriteStall(true)) {
      // A flush starts no new WAL unless something was written to the current one.
      db.delete(configurations, synced, UNUSED_KEY);
      db.flush(options, List.of(configurations, db.getDefaultColumnFamily()));
    }
  }

  /** Starts to write the memtable to disk if it is large. Excludes what closes the database. */
  public synchronized void flushLargeMemtable() {
    RocksDB db = database();
    try (FlushOptions options =
        new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
      if (db != null
          && db.isOwningHandle()
          && db.getLongProperty("rocksdb.cur-size-active-mem-table")
              > RocksSettings.IDLE_MEMTABLE_BYTES_MAX) {
        db.flush(options);
      }
    } catch (RocksDBException e) {
      throw new StateStoreException(path + ": cannot flush the log: " + Exceptions.message(e), e);
    }
  }

  @Override
  public synchronized boolean reset(long nextLogIndex) {
    last = null;
    syncedIndex = 0;
    sizes.removeBefore(Long.MAX_VALUE);
    try {
      syncedPosition.retreat(positionOf(getLastLogIndex()), LogPosition.NONE);
      reset.begin(nextLogIndex);
      if (noted(super.reset(nextLogIndex))) {
        walLoss.reset();
        reset.end();
        return true;
      }
    } catch (IOException e) {
      fault.note(path + ": cannot reset the log: " + e);
    }
    return false;
  }

  @Override
  public boolean appendEntry(LogEntry entry) {
    last = null;
    return noted(super.appendEntry(entry));
  }

  @Override
  public int appendEntries(@Nullable List<LogEntry> entries) {
    if (entries == null || entries.isEmpty()) {
      return 0;
    }
    int appended = super.appendEntries(entries);
    LogEntry newest = entries.get(entries.size() - 1);
    boolean isWritten = noted(appended == entries.size());
    last =
        isWritten && newest.getType() == EntryType.ENTRY_TYPE_DATA
            ? new VerifiedEntry(newest)
            : null;
    if (isWritten) {
      syncedIndex = newest.getId().getIndex();
      syncedPosition.advance(new LogPosition(newest.getId().getTerm(), syncedIndex));
      lastWritten = newest;
      long bytes = bytesOf(entries);
      sizes.add(syncedIndex, bytes);
      wal.afterAppend(bytes);
    }
    return appended;
  }

  private static long bytesOf(List<LogEntry> entries) {
    long bytes = 0;
    for (LogEntry entry : entries) {
      bytes += ENTRY_OVERHEAD_BYTES + (entry.getData() == null ? 0 : entry.getData().limit());
    }
    return bytes;
  }

  @Override
  public @Nullable LogEntry getEntry(long index) {
    LogEntry cached = last;
    return cached != null && cached.getId().getIndex() == index ? cached : super.getEntry(index);
  }

  @Override
  public boolean truncatePrefix(long firstIndexKept) {
    LogEntry cached = last;
    if (cached != null && cached.getId().getIndex() < firstIndexKept) {
      last = null;
    }
    sizes.removeBefore(firstIndexKept);
    return noted(super.truncatePrefix(firstIndexKept));
  }

  @Override
  public boolean truncateSuffix(long lastIndexKept) {
    last = null;
    syncedIndex = 0;
    sizes.replacedAfter(lastIndexKept);
    try {
      syncedPosition.retreat(positionOf(getLastLogIndex()), positionOf(lastIndexKept));
    } catch (IOException e) {
      fault.note(path + ": cannot truncate the log: " + e);
      return false;
    }
    return noted(super.truncateSuffix(lastIndexKept));
  }

  /** Returns the position of an entry; its term is 0 if the log does not have the entry. */
  public LogPosition positionOf(long index) {
    return new LogPosition(getTerm(index), index);
  }

  private boolean noted(boolean isDone) {
    if (!isDone) {
      fault.note(reasonOfWriting());
    }
    return isDone;
  }

  /** Issues an empty write: after a failure, RocksDB rejects every write with the cause. */
  private String reasonOfWriting() {
    try (WriteBatch nothing = new WriteBatch();
        WriteOptions options = new WriteOptions()) {
      RocksDB db = database();
      if (db != null) {
        db.write(options, nothing);
      }
      return path + UNKNOWN;
    } catch (RocksDBException e) {
      return path + ": " + Exceptions.message(e);
    }
  }

  /** Opens the log again, as JRaft did, to capture the exception. */
  private String reasonOfOpening() {
    if (database() != null) {
      return reasonOfWriting();
    }
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (DBOptions options = RaftLogStorageOptions.database();
        ColumnFamilyOptions family =
            StorageOptionsFactory.getRocksDBColumnFamilyOptions(null, RocksDBLogStorage.class);
        RocksDB opened =
            RocksDB.open(options, path, RaftLogStorageOptions.families(family), handles)) {
      handles.forEach(ColumnFamilyHandle::close);
      return opened.getName() + ": " + StorageFault.OPENS_NOW;
    } catch (RocksDBException e) {
      return path + ": " + Exceptions.message(e);
    }
  }

  /** Returns the database, which JRaft does not expose; null if there is none. */
  private @Nullable RocksDB database() {
    return (RocksDB) JraftInternals.STORAGE_DATABASE.get(this);
  }

  /** A copy of an entry that has not left memory since JRaft computed its checksum. */
  private static final class VerifiedEntry extends LogEntry {
    VerifiedEntry(LogEntry entry) {
      super(entry.getType());
      setId(entry.getId().copy());
      setData(entry.sliceData());
      if (entry.hasChecksum()) {
        setChecksum(entry.getChecksum());
      }
    }

    @Override
    public boolean isCorrupted() {
      return false;
    }
  }
}

package io.leasehold.raft.jraft.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import io.leasehold.raft.storage.db.RocksSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteOptions;

/**
 * Opens the Raft log of a stopped member without JRaft, which would first write its memtables to a
 * disk that may be full, and hide that a WAL is missing. One thread.
 */
public final class StoredLog implements AutoCloseable {
  /** Holds all that a member can have had in its memtables, so that opening writes no table. */
  private static final long MEMTABLE_BYTES = 256L << 20;

  private static final LogEntryDecoder DECODER = LogEntryV2CodecFactory.getInstance().decoder();

  private final DBOptions options =
      RaftLogStorageOptions.database()
          .setAvoidFlushDuringRecovery(true)
          .setAllowFAllocate(false)
          .setMaxTotalWalSize(0);
  private final ColumnFamilyOptions family =
      new ColumnFamilyOptions().setWriteBufferSize(MEMTABLE_BYTES).setDisableAutoCompactions(true);
  private final List<ColumnFamilyHandle> handles = new ArrayList<>();
  private final RocksDB db;
  private final ColumnFamilyHandle configurations;

  /** Opens a log in order to trim it. */
  public static StoredLog open(Path folder) throws IOException, RocksDBException {
    new WalFiles(folder).recover();
    return new StoredLog(folder, false);
  }

  /** Opens a log without changing any file. A damaged WAL is read up to the damage. */
  public static StoredLog openReadOnly(Path folder) throws RocksDBException {
    return new StoredLog(folder, true);
  }

  private StoredLog(Path folder, boolean isReadOnly) throws RocksDBException {
    List<ColumnFamilyDescriptor> families = RaftLogStorageOptions.families(family);
    try {
      if (isReadOnly) {
        options.setCreateIfMissing(false).setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
        db = RocksDB.openReadOnly(options, folder.toString(), families, handles);
      } else {
        db = RocksDB.open(options, folder.toString(), families, handles);
      }
    } catch (RocksDBException e) {
      family.close();
      options.close();
      throw e;
    }
    configurations = handles.get(0);
  }

  /** Returns the index of the last entry; 0 if there is none. */
  public long lastIndex() throws RocksDBException {
    LogEntry last = entryUpTo(db.getDefaultColumnFamily(), Long.MAX_VALUE);
    return last == null ? 0 : last.getId().getIndex();
  }

  /** Returns the term of an entry; 0 if the log does not have it. */
  public long term(long index) throws RocksDBException {
    LogEntry entry = entry(index);
    return entry == null ? 0 : entry.getId().getTerm();
  }

  /** Returns an entry; null if the log does not have it. */
  public @Nullable LogEntry entry(long index) throws RocksDBException {
    byte[] row = db.get(key(index));
    return row == null ? null : decode(row);
  }

  /**
   * Returns the first entry after an index that the log has lost; 0 if it has no gap there. A
   * configuration is stored in both column families, and a lost file may have held only one copy.
   */
  public long firstGapAfter(long index) throws RocksDBException {
    long next = index + 1;
    if (firstIndex() > next) {
      return next;
    }
    try (ReadOptions scan = RocksSettings.scan();
        RocksIterator rows = db.newIterator(scan)) {
      for (rows.seek(key(next)); rows.isValid(); rows.next(), next++) {
        if (!Arrays.equals(rows.key(), key(next))
            || (isConfiguration(rows.value()) && db.get(configurations, key(next)) == null)) {
          return next;
        }
      }
      rows.status();
      return 0;
    }
  }

  /** Leaves the entry's checksum to the replay. */
  private static boolean isConfiguration(byte[] row) {
    LogEntry entry = DECODER.decode(row);
    return entry != null && entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION;
  }

  /** Returns the index before which the log was cut; 0 if none is on record. */
  private long firstIndex() throws RocksDBException {
    byte[] first = db.get(configurations, RocksDBLogStorage.FIRST_LOG_IDX_KEY);
    return first == null ? 0 : ByteBuffer.wrap(first).getLong();
  }

  /** Returns the last configuration entry up to an index; null if there is none. */
  public @Nullable LogEntry configurationAt(long index) throws RocksDBException {
    return entryUpTo(configurations, index);
  }

  private @Nullable LogEntry entryUpTo(ColumnFamilyHandle handle, long index)
      throws RocksDBException {
    try (RocksIterator rows = db.newIterator(handle)) {
      rows.seekForPrev(key(index));
      rows.status();
      return rows.isValid() ? decode(rows.value()) : null;
    }
  }

  private static LogEntry decode(byte[] row) throws RocksDBException {
    LogEntry entry = DECODER.decode(row);
    if (entry == null || entry.isCorrupted()) {
      throw new RocksDBException("a log entry is damaged");
    }
    return entry;
  }

  /**
   * Deletes the entries before an index, and frees their space. Steps that need none come first.
   */
  public void deleteBefore(long index) throws RocksDBException {
    if (index == 0) {
      return;
    }
    byte[] from = key(0);
    byte[] end = key(index);
    try (WriteOptions synced = new WriteOptions().setSync(true);
        FlushOptions flush = new FlushOptions()) {
      if (firstIndex() < index) {
        db.put(configurations, synced, RocksDBLogStorage.FIRST_LOG_IDX_KEY, end);
      }
      db.deleteRange(synced, from, end);
      db.deleteFilesInRanges(db.getDefaultColumnFamily(), List.of(from, end), false);
      db.flush(flush, configurations);
      db.flush(flush);
      db.compactRange();
    }
  }

  private static byte[] key(long index) {
    return ByteBuffer.allocate(Long.BYTES).putLong(index).array();
  }

  @Override
  public void close() {
    handles.forEach(ColumnFamilyHandle::close);
    db.close();
    family.close();
    options.close();
  }
}

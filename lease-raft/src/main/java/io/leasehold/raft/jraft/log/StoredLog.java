package io.leasehold.raft.jraft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/**
 * Opens the Raft log of a stopped member without JRaft, which would first write its memtables to a
 * disk that may be full. One thread.
 */
public final class StoredLog implements AutoCloseable {
  /** Holds all that a member can have had in its memtables, so that opening writes no table. */
  private static final long MEMTABLE_BYTES = 256L << 20;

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

  public StoredLog(Path folder) throws IOException, RocksDBException {
    try {
      new WalFiles(folder).recover();
      db =
          RocksDB.open(options, folder.toString(), RaftLogStorageOptions.families(family), handles);
    } catch (IOException | RocksDBException e) {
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
    LogEntry entry = entryUpTo(db.getDefaultColumnFamily(), index);
    return entry == null || entry.getId().getIndex() != index ? 0 : entry.getId().getTerm();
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
      if (!rows.isValid()) {
        return null;
      }
      LogEntry entry = LogEntryV2CodecFactory.getInstance().decoder().decode(rows.value());
      if (entry == null || entry.isCorrupted()) {
        throw new RocksDBException("a log entry is damaged");
      }
      return entry;
    }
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
      byte[] first = db.get(configurations, RocksDBLogStorage.FIRST_LOG_IDX_KEY);
      if (first == null || ByteBuffer.wrap(first).getLong() < index) {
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

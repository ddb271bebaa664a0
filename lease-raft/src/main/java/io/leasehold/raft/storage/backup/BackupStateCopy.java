package io.leasehold.raft.storage.backup;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.state.StateCopy;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.DatabaseSnapshot;
import io.leasehold.raft.storage.db.RowBatch;
import io.leasehold.raft.storage.db.RowIterator;
import io.leasehold.raft.storage.keys.KeyCodec;
import io.leasehold.raft.storage.keys.KeyCodec.Numbers;
import io.leasehold.raft.storage.keys.KeyMetadataCache;
import io.leasehold.raft.storage.keys.PageCounts;
import io.leasehold.raft.storage.keys.SnapshotKeys;
import io.leasehold.raft.storage.keys.StoredKeys;
import io.leasehold.raft.storage.keys.StoredKeys.Row;
import io.leasehold.raft.storage.rows.StateCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Copies the state for a backup into a temporary database, which sorts the keys by their last
 * change. A slow reader blocks neither compaction nor the replacement of the state.
 *
 * <p>Made and used by one thread. Owns native memory, and the directory.
 */
public final class BackupStateCopy implements StateCopy {
  private static final KeyBounds ALL_KEYS = new KeyBounds(ByteArray.EMPTY, null);

  /** What rows begin with. */
  private static final byte RECORD = 0;

  private static final byte CHANGE = 1;
  private static final byte[] RECORDS_FROM = {RECORD};
  private static final byte[] CHANGES_FROM = {CHANGE};
  private static final byte[] CHANGES_BEFORE = {CHANGE + 1};

  /** The row kinds for keys have consecutive numbers. */
  private static final byte[] FIRST_RECORD = {StateCodec.KIND_MEMBER};

  private static final byte[] KEYS_FROM = {StateCodec.KIND_KEYS};
  private static final byte[] KEYS_BEFORE = {StateCodec.KIND_ATTACHED + 1};
  private static final byte[] LAST_RECORD_BEFORE = {Byte.MAX_VALUE};
  private static final byte[] NO_VALUE = {};

  /** The prefix of a change's row key: the kind and the revision. */
  private static final int CHANGE_PREFIX_BYTES = 1 + Long.BYTES;

  private static final long MEMTABLE_BYTES = 16L << 20;

  /** Up to this many files are merged while reading; beyond that, some are merged beforehand. */
  private static final int FILES_MAX = 128;

  private static final int ROWS_PER_WRITE = 1024;
  private static final int BYTES_PER_WRITE = 1 << 20;

  private final Path dir;
  private final Options options =
      new Options()
          .setCreateIfMissing(true)
          .setErrorIfExists(true)
          .setWriteBufferSize(MEMTABLE_BYTES)
          .setCompressionType(CompressionType.NO_COMPRESSION)
          .setLevel0FileNumCompactionTrigger(FILES_MAX)
          .setLevel0SlowdownWritesTrigger(2 * FILES_MAX)
          .setLevel0StopWritesTrigger(4 * FILES_MAX)
          .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
          .setStatsDumpPeriodSec(0);
  private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
  private final RocksDB db;
  private final Summary summary;
  private final RowBatch batch = new RowBatch();
  private int batchRows;
  private int batchBytes;

  private BackupStateCopy(Path dir, Summary summary) throws RocksDBException {
    this.dir = dir;
    this.summary = summary;
    this.db = RocksDB.open(options, dir.toString());
  }

  /**
   * Copies the state; blocks until done.
   *
   * @param dir a directory that does not exist
   * @param clusterId see {@link Summary#clusterId}
   */
  public static BackupStateCopy of(
      Database database, Path dir, long clusterId, long servedClusterId) {
    try (DatabaseSnapshot snapshot = database.snapshot()) {
      StoredKeys stored = new StoredKeys(snapshot);
      Numbers numbers = stored.numbers();
      int clusterVersion =
          snapshot.read(
              (db, now) -> {
                byte[] version = db.get(now, StateCodec.clusterVersionKey());
                return version == null ? ClusterVersion.NONE : StateCodec.clusterVersion(version);
              });
      BackupStateCopy copy =
          new BackupStateCopy(
              dir,
              new Summary(
                  clusterId, servedClusterId, numbers.revision(), numbers.hash(), clusterVersion));
      try {
        copy.takeRecords(stored);
        copy.takeChanges(
            new SnapshotKeys(snapshot, null, new PageCounts(), new KeyMetadataCache()));
        copy.write();
        return copy;
      } catch (RuntimeException e) {
        copy.close();
        throw e;
      }
    } catch (RocksDBException e) {
      throw failure(dir, "cannot copy the state", e);
    }
  }

  /** Copies all rows but those of keys. */
  private void takeRecords(StoredKeys stored) {
    stored.forEachRow(FIRST_RECORD, KEYS_FROM, this::take);
    stored.forEachRow(KEYS_BEFORE, LAST_RECORD_BEFORE, this::take);
  }

  private boolean take(Row row) {
    put(recordKey(row), row.value());
    return true;
  }

  private void takeChanges(SnapshotKeys keys) {
    keys.forEach(
        ALL_KEYS,
        summary.revision(),
        keyValue -> {
          put(changeKey(keyValue.modRevision(), keyValue.key()), KeyCodec.record(keyValue));
          return true;
        });
    // When the last revision deleted something, no live key carries that revision.
    keys.forEachEvent(
        summary.revision(),
        summary.revision(),
        event -> {
          if (event instanceof KeyEvent.Deleted) {
            put(changeKey(event.revision(), event.key()), NO_VALUE);
          }
          return false;
        });
  }

  private static byte[] recordKey(Row row) {
    return ByteBuffer.allocate(1 + row.key().length).put(RECORD).put(row.key()).array();
  }

  private static byte[] changeKey(long revision, ByteArray key) {
    return ByteBuffer.allocate(CHANGE_PREFIX_BYTES + key.length())
        .put(CHANGE)
        .putLong(revision)
        .put(key.array())
        .array();
  }

  private void put(byte[] key, byte[] value) {
    batch.put(key, value);
    batchRows++;
    batchBytes += key.length + value.length;
    if (batchRows >= ROWS_PER_WRITE || batchBytes >= BYTES_PER_WRITE) {
      write();
    }
  }

  private void write() {
    if (batch.isEmpty()) {
      return;
    }
    try (WriteBatch rows = batch.toWriteBatch()) {
      db.write(writes, rows);
    } catch (RocksDBException e) {
      throw failure(dir, "cannot copy the state", e);
    }
    batch.clear();
    batchRows = 0;
    batchBytes = 0;
  }

  @Override
  public Summary summary() {
    return summary;
  }

  @Override
  public void forEachRecord(RecordVisitor visitor) throws IOException {
    forEachRow(
        RECORDS_FROM,
        CHANGES_FROM,
        rows -> visitor.record(rows.keyFrom(RECORDS_FROM.length), rows.value()));
  }

  @Override
  public void forEachChange(ChangeVisitor visitor) throws IOException {
    forEachRow(CHANGES_FROM, CHANGES_BEFORE, rows -> visitor.change(event(rows)));
  }

  @Override
  public boolean hasHistory() {
    return false;
  }

  private static KeyEvent event(RowIterator rows) {
    byte[] row = rows.key();
    ByteArray key = ByteArray.wrap(Arrays.copyOfRange(row, CHANGE_PREFIX_BYTES, row.length));
    byte[] record = rows.value();
    if (record.length == 0) {
      return new KeyEvent.Deleted(key, ByteBuffer.wrap(row).getLong(1));
    }
    return new KeyEvent.Put(KeyCodec.keyValue(key, record));
  }

  private interface RowVisitor {
    void at(RowIterator rows) throws IOException;
  }

  private void forEachRow(byte[] from, byte[] before, RowVisitor visitor) throws IOException {
    try (RowIterator rows = new RowIterator(db, from, before)) {
      for (; rows.isAtRow(); rows.next()) {
        visitor.at(rows);
      }
    } catch (RocksDBException e) {
      throw failure(dir, "cannot read the copy of the state", e);
    }
  }

  @Override
  public void close() {
    db.close();
    writes.close();
    options.close();
    Database.deleteCheckpoint(dir);
  }

  private static StateStoreException failure(Path dir, String what, RocksDBException cause) {
    return new StateStoreException(dir + ": " + what + ": " + Exceptions.message(cause), cause);
  }
}

package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.db.DatabaseView;
import io.leasehold.raft.storage.db.RowIterator;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Fetches large values from the version rows during a range scan, since {@link CurrentRows} does
 * not hold them. Goes through the version rows in step with the visit, since both are in key order.
 *
 * <p>Owns native memory once it has read a version row; used by one thread, within one {@link
 * DatabaseView#read}.
 */
final class LargeValueReader implements AutoCloseable {
  /**
   * The maximum number of rows stepped over before seeking: older versions, and keys whose values
   * are not needed.
   */
  private static final int STEPS_MAX = 2;

  private final RocksDB db;
  private final ReadOptions readOptions;
  private final byte[] end;
  private @Nullable RowIterator versions;

  /**
   * @param end the first row after the versions of all keys that are visited
   */
  LargeValueReader(RocksDB db, ReadOptions readOptions, byte[] end) {
    this.db = db;
    this.readOptions = readOptions;
    this.end = end;
  }

  /**
   * Returns a key with its value. Keys ascend from call to call.
   *
   * @param row the current row of the key
   * @return null if the key is gone since the row was read
   */
  @Nullable VersionedKeyValue get(ByteArray key, byte[] row) throws RocksDBException {
    VersionedKeyValue newest = CurrentRows.decode(key, row);
    return CurrentRows.hasValue(row)
        ? newest
        : CurrentRows.withValue(
            db, readOptions, newest, version(KeyCodec.versionKey(key, newest.modRevision())));
  }

  private byte @Nullable [] version(byte[] wanted) throws RocksDBException {
    RowIterator rows = versions;
    if (rows == null) {
      rows = new RowIterator(db, readOptions, wanted, end);
      versions = rows;
    } else {
      moveTo(rows, wanted);
    }
    if (!rows.isAtRow() || rows.compareKey(wanted) != 0) {
      return null;
    }
    byte[] version = rows.value();
    rows.next();
    return version;
  }

  /** Most keys have one version, and stepping is cheaper than seeking. */
  private static void moveTo(RowIterator rows, byte[] wanted) throws RocksDBException {
    for (int steps = 0; rows.isAtRow() && rows.compareKey(wanted) < 0; steps++) {
      if (steps == STEPS_MAX) {
        rows.seek(wanted);
        return;
      }
      rows.next();
    }
  }

  @Override
  public void close() {
    if (versions != null) {
      versions.close();
    }
  }
}

package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.db.DamagedValueException;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Encodes and reads the RocksDB row that holds each key's latest version; large values stay in the
 * version rows.
 *
 * <p>A row of layout 1 holds a key's metadata and value. A row of layout 3 holds only the metadata,
 * and the mod revision leads to the version row with the value. {@link HistoryCompactor} never
 * deletes that row while the key exists. Nothing that members compare depends on the layout (rule
 * S10).
 *
 * <p>Encoding: apply thread. Reading: any thread.
 */
public final class CurrentRows {
  /**
   * The maximum size of a value stored in both rows. Writing it twice costs less than a second
   * lookup on each read.
   */
  public static final int REPEATED_BYTES_MAX = 128;

  public static final CurrentRows DEFAULT = new CurrentRows(bytes -> bytes <= REPEATED_BYTES_MAX);

  private static final byte LAYOUT_WITHOUT_VALUE = 3;

  private final IntPredicate isRepeated;

  /**
   * @param isRepeated returns whether a value of this length is stored in both rows
   */
  public CurrentRows(IntPredicate isRepeated) {
    this.isRepeated = isRepeated;
  }

  /** Returns the current row of a key. Its version row is written with the same batch. */
  public byte[] encode(VersionedKeyValue keyValue) {
    return isRepeated.test(keyValue.value().length())
        ? KeyCodec.record(keyValue)
        : withoutValue(keyValue);
  }

  private static byte[] withoutValue(VersionedKeyValue keyValue) {
    byte[] row =
        KeyCodec.record(
            new VersionedKeyValue(
                keyValue.key(),
                ByteArray.EMPTY,
                keyValue.createRevision(),
                keyValue.modRevision(),
                keyValue.version(),
                keyValue.leaseId()));
    row[0] = LAYOUT_WITHOUT_VALUE;
    return row;
  }

  /** Returns whether a row holds the value. */
  static boolean hasValue(byte[] row) {
    return row.length == 0 || row[0] != LAYOUT_WITHOUT_VALUE;
  }

  /** Decodes a row into its key, without the value if the row does not hold it. */
  static VersionedKeyValue decode(ByteArray key, byte[] row) {
    return hasValue(row) ? KeyCodec.keyValue(key, row) : KeyCodec.keyValueOfAnyLayout(key, row);
  }

  /**
   * Reads the newest version of a key.
   *
   * @param revisionMax null is returned for a key that was changed after it
   */
  static @Nullable VersionedKeyValue get(
      RocksDB db, ReadOptions readOptions, ByteArray key, long revisionMax)
      throws RocksDBException {
    byte[] row = db.get(readOptions, KeyCodec.currentKey(key));
    if (row == null) {
      return null;
    }
    VersionedKeyValue newest = decode(key, row);
    if (newest.modRevision() > revisionMax) {
      return null;
    }
    if (hasValue(row)) {
      return newest;
    }
    byte[] version = db.get(readOptions, KeyCodec.versionKey(key, newest.modRevision()));
    return withValue(db, readOptions, newest, version);
  }

  /** Reads the newest version of a key, maybe without the value: always one look-up. */
  static @Nullable VersionedKeyValue getWithoutValue(
      RocksDB db, ReadOptions readOptions, ByteArray key) throws RocksDBException {
    byte[] begin = new byte[KeyCodec.RECORD_BYTES];
    int length = db.get(readOptions, KeyCodec.currentKey(key), begin);
    if (length == RocksDB.NOT_FOUND) {
      return null;
    }
    return decode(key, length < begin.length ? Arrays.copyOf(begin, length) : begin);
  }

  /**
   * Returns a key with the value that its version row holds.
   *
   * <p>The apply thread reads the two rows without a snapshot. If the key's lease was revoked,
   * {@link RevokedKeyCleaner} may delete the current row in between, and {@link HistoryCompactor}
   * then the version row.
   *
   * @param version the version row, null if there is none
   * @return null if the key is gone
   */
  static @Nullable VersionedKeyValue withValue(
      RocksDB db, ReadOptions readOptions, VersionedKeyValue newest, byte @Nullable [] version)
      throws RocksDBException {
    if (version != null) {
      return KeyCodec.keyValue(newest.key(), version);
    }
    if (db.get(readOptions, KeyCodec.currentKey(newest.key())) == null) {
      return null;
    }
    throw new DamagedValueException(
        "the value that a key has had since revision " + newest.modRevision() + " is missing");
  }
}

package io.leasehold.raft.storage.db;

import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.memory.MemoryPlan;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Builds a RocksDB write batch in Java, in its serialized form, to avoid a JNI call per row. The
 * form is eight bytes for a sequence number, which RocksDB sets, four for the number of records,
 * and the records. Each is a tag, and a key and for some tags a value, with their lengths before
 * them as varints.
 *
 * <p>Those JNI calls would dominate revoking a lease with many keys. Very large batches still use
 * RocksDB's, since growing an array takes three times its size. Used by one thread.
 */
public final class RowBatch {
  private static final byte TAG_DELETION = 0x0;
  private static final byte TAG_PUT = 0x1;
  private static final byte TAG_RANGE_DELETION = 0xf;

  private static final int COUNT_AT = Long.BYTES;
  private static final int HEADER_BYTES = COUNT_AT + Integer.BYTES;

  private static final int VARINT_BYTES_MAX = 5;
  private static final int VARINT_BITS = 7;
  private static final int VARINT_MORE = 1 << VARINT_BITS;

  private static final int CAPACITY_INITIAL = 16 << 10;

  /** Room that is kept for the next rows. */
  private static final int CAPACITY_KEPT_MAX = 1 << 20;

  /**
   * Rows beyond this are handed to RocksDB one by one. The array and its copy take up to three
   * times as much heap.
   */
  private static final long BYTES_HERE_MAX = MemoryPlan.CURRENT.rowBatchBytes();

  private byte[] rows = new byte[CAPACITY_INITIAL];
  private int length = HEADER_BYTES;
  private int count;

  /** The native batch that holds all rows once they outgrow the array. */
  private @Nullable WriteBatch spilled;

  public void put(byte[] key, byte[] value) {
    if (spills(key.length + value.length)) {
      spill(batch -> batch.put(key, value));
      return;
    }
    begin(TAG_PUT, key.length + value.length);
    append(key);
    append(value);
  }

  public void delete(byte[] key) {
    if (spills(key.length)) {
      spill(batch -> batch.delete(key));
      return;
    }
    begin(TAG_DELETION, key.length);
    append(key);
  }

  /** Deletes all rows in a half-open key range. */
  public void deleteRange(byte[] from, byte[] before) {
    if (spills(from.length + before.length)) {
      spill(batch -> batch.deleteRange(from, before));
      return;
    }
    begin(TAG_RANGE_DELETION, from.length + before.length);
    append(from);
    append(before);
  }

  public boolean isEmpty() {
    return count == 0 && spilled == null;
  }

  public void clear() {
    if (spilled != null) {
      spilled.close();
      spilled = null;
    }
    if (rows.length > CAPACITY_KEPT_MAX) {
      rows = new byte[CAPACITY_INITIAL];
    }
    length = HEADER_BYTES;
    count = 0;
  }

  /** Returns the rows as a RocksDB batch, which the caller owns and closes. */
  public WriteBatch toWriteBatch() throws RocksDBException {
    WriteBatch all = spilled;
    if (all != null) {
      spilled = null;
      return all;
    }
    return fromHere();
  }

  private WriteBatch fromHere() throws RocksDBException {
    ByteBuffer.wrap(rows).order(ByteOrder.LITTLE_ENDIAN).putInt(COUNT_AT, count);
    return new WriteBatch(Arrays.copyOf(rows, length));
  }

  private boolean spills(int bytes) {
    return spilled != null || length + (long) bytes > BYTES_HERE_MAX;
  }

  /** Adds one row to the native batch, which starts with all rows buffered so far. */
  private void spill(Row row) {
    try {
      if (spilled == null) {
        spilled = fromHere();
        rows = new byte[CAPACITY_INITIAL];
        length = HEADER_BYTES;
        count = 0;
      }
      row.addTo(spilled);
    } catch (RocksDBException e) {
      throw new StateStoreException("cannot build a write batch: " + Exceptions.message(e), e);
    }
  }

  /** Adds one row to a native batch. */
  @FunctionalInterface
  private interface Row {
    void addTo(WriteBatch batch) throws RocksDBException;
  }

  private void begin(byte tag, int bytes) {
    long needed = length + 1L + 2 * VARINT_BYTES_MAX + bytes;
    if (needed > rows.length) {
      grow(needed);
    }
    rows[length++] = tag;
    count++;
  }

  private void grow(long needed) {
    rows = Arrays.copyOf(rows, (int) Math.max(needed, 2L * rows.length));
  }

  private void append(byte[] bytes) {
    int rest = bytes.length;
    for (; rest >= VARINT_MORE; rest >>>= VARINT_BITS) {
      rows[length++] = (byte) (rest | VARINT_MORE);
    }
    rows[length++] = (byte) rest;
    System.arraycopy(bytes, 0, rows, length, bytes.length);
    length += bytes.length;
  }
}

package io.leasehold.raft.storage.db;

import java.util.Arrays;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Iterates over the RocksDB rows in a half-open key range. Owns native memory; used by one thread,
 * within one {@link DatabaseView#read}.
 */
public final class RowIterator implements AutoCloseable {
  private static final byte[] NO_BYTES = {};

  /** Most keys fit; grows with the longest. */
  private static final int KEY_BUFFER_BYTES = 256;

  private final Slice end;
  private final ReadOptions options;
  private final RocksIterator iterator;
  private byte[] keyBuffer = NO_BYTES;

  public RowIterator(RocksDB db, ReadOptions readOptions, byte[] from, byte[] before) {
    end = new Slice(before);
    options = new ReadOptions(readOptions).setIterateUpperBound(end);
    iterator = db.newIterator(options);
    iterator.seek(from);
  }

  /** The rows of the newest state. */
  public RowIterator(RocksDB db, byte[] from, byte[] before) {
    end = new Slice(before);
    options = new ReadOptions().setIterateUpperBound(end);
    iterator = db.newIterator(options);
    iterator.seek(from);
  }

  /** Returns whether the iterator is at a row; false after the last. */
  public boolean isAtRow() throws RocksDBException {
    if (iterator.isValid()) {
      return true;
    }
    iterator.status();
    return false;
  }

  public byte[] key() {
    return iterator.key();
  }

  /**
   * Returns the key without its prefix, which is cheaper than slicing an array from RocksDB.
   *
   * @throws DamagedValueException if the key is shorter than the prefix
   */
  public byte[] keyFrom(int beginBytes) {
    int length = readKey();
    if (length < beginBytes) {
      throw new DamagedValueException("a key of " + length + " bytes");
    }
    return Arrays.copyOfRange(keyBuffer, beginBytes, length);
  }

  /** Compares the key with another as {@link Arrays#compareUnsigned(byte[], byte[])} does. */
  public int compareKey(byte[] other) {
    int length = readKey();
    return Arrays.compareUnsigned(keyBuffer, 0, length, other, 0, other.length);
  }

  /** Reads the key into the buffer; returns its length. */
  private int readKey() {
    if (keyBuffer.length == 0) {
      keyBuffer = new byte[KEY_BUFFER_BYTES];
    }
    int length = iterator.key(keyBuffer);
    if (length > keyBuffer.length) {
      keyBuffer = new byte[length];
      length = iterator.key(keyBuffer);
    }
    return length;
  }

  public byte[] value() {
    return iterator.value();
  }

  /**
   * Returns a prefix of the value, or the whole value if it is no longer.
   *
   * @param begin receives the prefix, and is returned if it is filled
   */
  public byte[] valueBegin(byte[] begin) {
    int length = iterator.value(begin);
    return length < begin.length ? Arrays.copyOf(begin, length) : begin;
  }

  /** Returns the length of the value, without fetching it. */
  public int valueBytes() {
    return iterator.value(NO_BYTES);
  }

  public void next() {
    iterator.next();
  }

  /** Seeks to the first row at or after a key. */
  public void seek(byte[] key) {
    iterator.seek(key);
  }

  @Override
  public void close() {
    iterator.close();
    options.close();
    end.close();
  }
}

package io.leasehold.backup;

import io.leasehold.bolt.Bucket.EntryVisitor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Computes a CRC-32C over the key-value entries of a backup's buckets as they are written or read.
 * Used by one thread.
 */
final class EntriesChecksum {
  private final CRC32C sum = new CRC32C();
  private final ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);

  void begin() {
    sum.reset();
  }

  /** Adds an entry, and hands it on. */
  void pass(EntryVisitor visitor, byte[] key, byte[] value) throws IOException {
    add(key, value);
    visitor.entry(key, value);
  }

  /** Returns what adds entries and hands them on. */
  EntryVisitor passingTo(EntryVisitor visitor) {
    return (key, value) -> pass(visitor, key, value);
  }

  void add(byte[] key, byte[] value) {
    lengths.clear();
    sum.update(lengths.putInt(key.length).putInt(value.length).flip());
    sum.update(key);
    sum.update(value);
  }

  int value() {
    return (int) sum.getValue();
  }
}

package io.leasehold.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Defines the layout of a bbolt file. All numbers are little-endian.
 *
 * <p>A page begins with its ID, its flags, the number of its elements, and the number of its
 * overflow pages. Then follow the elements, each with the distance from itself to its key, and
 * after them the keys and values. Pages 0 and 1 are copies of the metadata; the one with the higher
 * transaction ID counts.
 */
final class BoltFormat {
  static final int MAGIC = 0xED0CDAED;
  static final int VERSION = 2;

  static final int PAGE_HEADER_BYTES = 16;
  static final int ELEMENT_BYTES = 16;

  static final int BRANCH_PAGE = 0x01;
  static final int LEAF_PAGE = 0x02;
  static final int META_PAGE = 0x04;
  static final int FREE_LIST_PAGE = 0x10;

  /** Marks a leaf element whose value is a bucket. */
  static final int BUCKET_ELEMENT = 0x01;

  /** The value of a bucket: its root page, and a sequence number. */
  static final int BUCKET_BYTES = 2 * Long.BYTES;

  /** The root page of a bucket whose only page follows within the value. */
  static final long INLINE = 0;

  static final int META_BYTES = 64;
  private static final int CHECKED_META_BYTES = META_BYTES - Long.BYTES;

  /** Longest key that bbolt takes. */
  static final int KEY_BYTES_MAX = 32768;

  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private BoltFormat() {}

  static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns a copy of a part of the buffer. */
  static byte[] bytes(ByteBuffer buffer, int at, int length) {
    byte[] copy = new byte[length];
    buffer.get(at, copy);
    return copy;
  }

  /** Returns the FNV-1a hash of the metadata that begins at the buffer's position. */
  static long checksum(ByteBuffer meta) {
    long hash = FNV_OFFSET;
    for (int i = 0; i < CHECKED_META_BYTES; i++) {
      hash = (hash ^ (meta.get(meta.position() + i) & 0xff)) * FNV_PRIME;
    }
    return hash;
  }
}

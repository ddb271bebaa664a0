package io.leasehold.raft.jraft.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.zip.CRC32C;

/**
 * Decodes one block of a RocksDB write-ahead log (WAL) at a time. One thread.
 *
 * <p>A record is split into fragments that never cross a block. Each fragment has a checksum (4
 * bytes), a length (2), a type (1) and a payload. The checksum covers the type and the payload.
 * Offsets count from the start of the block.
 */
final class WalBlock {
  static final int BYTES = 32 << 10;
  static final int HEADER_BYTES = 7;

  private static final int LENGTH_OFFSET = 4;
  private static final int TYPE_OFFSET = 6;
  private static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int MIDDLE = 3;
  private static final int LAST = 4;
  private static final int CRC32C_POLYNOMIAL = 0x82f63b78;
  private static final int MASK_ROTATION = 15;
  private static final int MASK_DELTA = 0xa282ead8;

  private final RandomAccessFile file;
  private final byte[] bytes = new byte[BYTES];
  private final byte[] zeros = new byte[BYTES];
  private final ByteBuffer fields = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  private final CRC32C crc = new CRC32C();
  private long start = -1;

  WalBlock(RandomAccessFile file) {
    this.file = file;
  }

  /** Loads the block around a file position, padded with zeros, and returns the offset in it. */
  int load(long position) throws IOException {
    int offset = (int) (position % BYTES);
    if (start != position - offset) {
      start = position - offset;
      int length = (int) Math.min(BYTES, file.length() - start);
      file.seek(start);
      file.readFully(bytes, 0, length);
      Arrays.fill(bytes, length, BYTES, (byte) 0);
    }
    return offset;
  }

  boolean isZero(int from, int to) {
    return Arrays.equals(bytes, from, to, zeros, from, to);
  }

  /** Returns where a fragment ends according to its header. */
  int end(int fragment) {
    return fragment + HEADER_BYTES + fields.getChar(fragment + LENGTH_OFFSET);
  }

  boolean startsRecord(int fragment) {
    int type = bytes[fragment + TYPE_OFFSET];
    return type == FULL || type == FIRST;
  }

  boolean endsRecord(int fragment) {
    int type = bytes[fragment + TYPE_OFFSET];
    return type == FULL || type == LAST;
  }

  boolean hasValidHeader(int fragment) {
    return switch (bytes[fragment + TYPE_OFFSET]) {
      case FULL, LAST -> end(fragment) <= BYTES;
      case FIRST, MIDDLE -> end(fragment) == BYTES;
      default -> false;
    };
  }

  boolean isIntact(int fragment) {
    return hasValidHeader(fragment) && mask(checksum(fragment)) == fields.getInt(fragment);
  }

  /** Copies as much of a fragment's payload as the target has room for. */
  void copyPayload(int fragment, ByteBuffer target) {
    int payload = fragment + HEADER_BYTES;
    target.put(bytes, payload, Math.min(target.remaining(), end(fragment) - payload));
  }

  /** Returns whether a fragment's checksum matches a length other than that in its header. */
  boolean hasWrongLength(int fragment) {
    crc.reset();
    for (int last = fragment + TYPE_OFFSET; last < BYTES; last++) {
      crc.update(bytes[last]);
      if (mask((int) crc.getValue()) == fields.getInt(fragment)) {
        return last + 1 != end(fragment);
      }
    }
    return false;
  }

  /** Returns the bit of the block that alone explains a fragment's checksum mismatch, if any. */
  OptionalInt wrongBit(int fragment) {
    if (end(fragment) > BYTES) {
      return OptionalInt.empty();
    }
    int computed = checksum(fragment);
    int stored = fields.getInt(fragment);
    int difference = mask(computed) ^ stored;
    if (Integer.bitCount(difference) == 1) {
      return OptionalInt.of(fragment * Byte.SIZE + Integer.numberOfTrailingZeros(difference));
    }
    // A CRC is linear: the effect of a bit depends only on its distance from the end.
    int syndrome = computed ^ Integer.rotateLeft(stored - MASK_DELTA, MASK_ROTATION);
    int firstBit = (fragment + TYPE_OFFSET) * Byte.SIZE;
    int effect = 1;
    for (int bit = end(fragment) * Byte.SIZE - 1; bit >= firstBit; bit--) {
      effect = (effect >>> 1) ^ ((effect & 1) * CRC32C_POLYNOMIAL);
      if (effect == syndrome) {
        return OptionalInt.of(bit);
      }
    }
    return OptionalInt.empty();
  }

  /** Sets a bit of the block, also in the file. */
  void setBit(int bit) throws IOException {
    int offset = bit / Byte.SIZE;
    bytes[offset] |= (byte) (1 << (bit % Byte.SIZE));
    file.seek(start + offset);
    file.write(bytes[offset]);
  }

  private int checksum(int fragment) {
    int from = fragment + TYPE_OFFSET;
    crc.reset();
    crc.update(bytes, from, end(fragment) - from);
    return (int) crc.getValue();
  }

  private static int mask(int checksum) {
    return Integer.rotateRight(checksum, MASK_ROTATION) + MASK_DELTA;
  }
}

package io.leasehold.raft.jraft.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the end of the intact records in a WAL file, and verifies that the rest can be an unsynced
 * write. Single-use; one thread.
 *
 * <p>JRaft syncs every write except its small range deletions. An unsynced tail is therefore a few
 * such deletions and at most one other record. ADR 12 has the rules and their limits.
 */
final class WalScanner {
  /**
   * Describes the intact records of a file.
   *
   * @param end the position after the last intact record; 0 if there is none
   * @param size the file's size
   * @param isTorn whether anything but zeros follows the records
   * @param firstSequence RocksDB's sequence number of the first record
   * @param nextSequence the sequence number that follows the last record
   */
  record Records(
      Path file, long end, long size, boolean isTorn, long firstSequence, long nextSequence) {}

  private static final Logger LOG = LoggerFactory.getLogger(WalScanner.class);

  /** The smallest unit that a disk writes atomically. */
  private static final int SECTOR_BYTES = 512;

  /** A record starts with its sequence number and its count of operations. */
  private static final int BATCH_HEADER_BYTES = Long.BYTES + Integer.BYTES;

  /** A record of one range deletion. A block boundary adds at most the size of a header. */
  private static final int DELETION_BYTES = 39;

  /** A record of two range deletions, with the headers and padding of a block boundary. */
  private static final int MERGED_DELETIONS_BYTES = 72;

  private final Path path;
  private final boolean mayBePreallocated;
  private final WalBlock block;
  private final long size;

  /** The position after the last byte that is not zero. */
  private final long dataEnd;

  private long recordsEnd;
  private long firstSequence;
  private long nextSequence;

  private WalScanner(Path path, RandomAccessFile file, boolean mayBePreallocated)
      throws IOException {
    this.path = path;
    this.mayBePreallocated = mayBePreallocated;
    this.block = new WalBlock(file);
    this.size = file.length();
    this.dataEnd = findDataEnd(block, size);
  }

  /**
   * Scans a file. Changes it only to complete a last record that lacks a single bit.
   *
   * @param mayBePreallocated whether unsynced sectors can read as zeros
   * @throws IOException if the file has damage that no crash explains
   */
  static Records scan(Path path, boolean mayBePreallocated) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      return new WalScanner(path, file, mayBePreallocated).readRecords();
    }
  }

  /** Reports damage that no crash explains. */
  static final class CorruptionException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptionException(Path file, long position, String reason) {
      super(file + ": corruption at byte " + position + ": " + reason);
    }
  }

  private static long findDataEnd(WalBlock block, long size) throws IOException {
    long end = size;
    while (end > 0) {
      int length = block.load(end - 1) + 1;
      if (!block.isZero(length - 1, length)) {
        break;
      }
      end -= block.isZero(0, length) ? length : 1;
    }
    return end;
  }

  private Records readRecords() throws IOException {
    ByteBuffer batch = littleEndian(BATCH_HEADER_BYTES);
    boolean isInRecord = false;
    long position = 0;
    while (position < (isInRecord ? size : dataEnd)) {
      int fragment = block.load(position);
      long end = position - fragment + block.end(fragment);
      if ((end > size || !block.isIntact(fragment)) && !recoverFragment(position)) {
        break;
      }
      if (block.startsRecord(fragment) == isInRecord) {
        throw new CorruptionException(path, position, "a part of a record is missing");
      }
      block.copyPayload(fragment, batch);
      isInRecord = !block.endsRecord(fragment);
      if (!isInRecord) {
        if (recordsEnd == 0) {
          firstSequence = batch.getLong(0);
        }
        nextSequence = batch.getLong(0) + batch.getInt(Long.BYTES);
        recordsEnd = end;
        batch.clear();
      }
      position = skipPadding(end);
    }
    return new Records(path, recordsEnd, size, dataEnd > recordsEnd, firstSequence, nextSequence);
  }

  /** Returns true if a damaged fragment was completed, and false if it is torn. */
  private boolean recoverFragment(long position) throws IOException {
    int fragment = block.load(position);
    long blockStart = position - fragment;
    if (block.hasWrongLength(fragment)) {
      throw new CorruptionException(path, position, "a record has a wrong length");
    }
    if (position + WalBlock.HEADER_BYTES > size
        || (block.hasValidHeader(fragment) && blockStart + block.end(fragment) > size)) {
      return false;
    }
    if (!mayBePreallocated || !looksTorn(blockStart, fragment)) {
      throw new CorruptionException(path, position, "checksum mismatch");
    }
    if (hasLaterRecord(position)) {
      throw new CorruptionException(path, position, "a damaged record is followed by later writes");
    }
    OptionalInt bit = block.wrongBit(block.load(position));
    if (bit.isEmpty()) {
      return false;
    }
    if (!mayBeUnwritten(blockStart, fragment, bit.getAsInt() / Byte.SIZE)) {
      throw new CorruptionException(path, position, "checksum mismatch in a single bit");
    }
    // The bit was either never written or flipped later. Keeping the record is safe in both cases.
    LOG.warn("{}: restoring a missing bit of the record at byte {}", path, recordsEnd);
    block.setBit(bit.getAsInt());
    return true;
  }

  private boolean looksTorn(long blockStart, int fragment) {
    int payload = fragment + WalBlock.HEADER_BYTES;
    if (IntStream.range(fragment, payload)
        .anyMatch(at -> mayBeUnwritten(blockStart, fragment, at))) {
      return true;
    }
    int end = block.end(fragment);
    boolean wasSynced =
        block.endsRecord(fragment)
            && blockStart + end - recordsEnd > MERGED_DELETIONS_BYTES
            && blockStart + end < dataEnd;
    return block.hasValidHeader(fragment)
        && !wasSynced
        && IntStream.range(payload, end).anyMatch(at -> mayBeUnwritten(blockStart, fragment, at));
  }

  /**
   * Returns whether a byte of a fragment lies in a lost sector or after all data. A lost sector
   * keeps what earlier system calls wrote to it, and those end before a header or a payload.
   */
  private boolean mayBeUnwritten(long blockStart, int fragment, int offset) {
    int sector = offset - offset % SECTOR_BYTES;
    int payload = fragment + WalBlock.HEADER_BYTES;
    int from = Math.max(sector, offset < payload ? fragment : payload);
    return blockStart + offset >= dataEnd || block.isZero(from, sector + SECTOR_BYTES);
  }

  /** Searches for a record that starts later than unsynced range deletions can explain. */
  private boolean hasLaterRecord(long damage) throws IOException {
    long from = skipPadding(damage + 1);
    for (long position = from; position < dataEnd; position = skipPadding(position + 1)) {
      int fragment = block.load(position);
      if (block.startsRecord(fragment)
          && block.hasValidHeader(fragment)
          && followsSyncedWrite(fragment, position - recordsEnd)
          && block.isIntact(fragment)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the bytes between the intact records and a record are more than deletions. */
  private boolean followsSyncedWrite(int fragment, long distance) {
    ByteBuffer sequence = littleEndian(Long.BYTES);
    block.copyPayload(fragment, sequence);
    if (recordsEnd == 0 || sequence.hasRemaining()) {
      return distance >= SECTOR_BYTES;
    }
    long operations = sequence.getLong(0) - nextSequence;
    if (operations < 0 || operations > distance) {
      return false; // a record of another WAL, within a client's value
    }
    return distance >= SECTOR_BYTES
        || distance > operations * DELETION_BYTES + WalBlock.HEADER_BYTES;
  }

  /** Skips the end of a block if no header fits there. */
  private static long skipPadding(long position) {
    long left = WalBlock.BYTES - position % WalBlock.BYTES;
    return left < WalBlock.HEADER_BYTES ? position + left : position;
  }

  private static ByteBuffer littleEndian(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}

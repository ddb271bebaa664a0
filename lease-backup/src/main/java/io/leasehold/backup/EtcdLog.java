package io.leasehold.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Reads the entries of a stopped etcd's write-ahead log that its database does not contain yet.
 *
 * <p>A file is a sequence of frames: 8 bytes with the lengths of a record and of its padding, then
 * both. A record has a type, data, and a checksum of all data so far. Used by one thread.
 */
final class EtcdLog {
  /** A sequence number and the index of the first entry, in hexadecimal. */
  private static final Pattern FILE = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.wal");

  private static final int INDEX_START = 17;
  private static final int INDEX_END = 33;
  private static final int HEX = 16;

  private static final int LENGTH_BITS = 56;
  private static final int PADDING_MASK = 7;
  private static final int SECTOR_BYTES = 512;

  /** Far above etcd's largest request. */
  private static final int RECORD_BYTES_MAX = 1 << 30;

  /* The fields of a record, and its types. */
  private static final int RECORD_TYPE = 1;
  private static final int RECORD_CHECKSUM = 2;
  private static final int RECORD_DATA = 3;
  private static final long ENTRY = 2;
  private static final long CHECKSUM = 4;
  private static final long SNAPSHOT = 5;

  /* The fields of an entry, and of a snapshot. */
  private static final int ENTRY_TYPE = 1;
  private static final int ENTRY_TERM = 2;
  private static final int ENTRY_INDEX = 3;
  private static final int ENTRY_DATA = 4;
  private static final int SNAPSHOT_INDEX = 1;
  private static final int SNAPSHOT_TERM = 2;

  /**
   * @param request empty unless the entry is a client's or a member's request
   */
  private record Entry(long term, ByteString request) {}

  private final long appliedIndex;
  private final NavigableMap<Long, Entry> entries = new TreeMap<>();
  private int checksum;

  private EtcdLog(long appliedIndex) {
    this.appliedIndex = appliedIndex;
  }

  /**
   * Returns the requests after an index, in order. Uncommitted ones are included: the cluster may
   * have committed them without this member knowing.
   *
   * @throws BackupException if etcd is running, or the log is damaged or lacks entries
   */
  static List<ByteString> requestsAfter(Path directory, long appliedIndex) throws IOException {
    List<Path> files = files(directory);
    requireStopped(files.get(files.size() - 1));
    int first = files.size() - 1;
    while (first > 0 && firstIndex(files.get(first)) > appliedIndex) {
      first--;
    }
    EtcdLog log = new EtcdLog(appliedIndex);
    for (int i = first; i < files.size(); i++) {
      log.read(files.get(i), i == files.size() - 1);
    }
    if (!log.entries.isEmpty() && log.entries.lastKey() - appliedIndex != log.entries.size()) {
      throw log.gap();
    }
    return log.entries.values().stream().map(Entry::request).filter(one -> !one.isEmpty()).toList();
  }

  private static List<Path> files(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      try (Stream<Path> all = Files.list(directory)) {
        List<Path> files = all.filter(file -> FILE.matcher(name(file)).matches()).sorted().toList();
        if (!files.isEmpty()) {
          return files;
        }
      }
    }
    throw new BackupException(
        "etcd's write-ahead log is not in "
            + directory
            + "; specify its directory with --etcd-wal-dir, or use --skip-wal and lose any changes that exist only in the log");
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  private static long firstIndex(Path file) {
    return Long.parseUnsignedLong(name(file).substring(INDEX_START, INDEX_END), HEX);
  }

  /** etcd locks the file that it writes. */
  private static void requireStopped(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
      if (lock == null) {
        throw new BackupException(
            "still in use by etcd; stop etcd, or restore a file created by \"snapshot save\"");
      }
    }
  }

  private void read(Path file, boolean isLast) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      long offset = 0;
      while (true) {
        byte[] head = in.readNBytes(Long.BYTES);
        long frame = head.length < Long.BYTES ? 0 : littleEndian(head).getLong();
        if (frame == 0) {
          // The rest was allocated in advance, and a sector is written as a whole.
          byte[] rest = in.readNBytes(Math.floorMod(-offset - Long.BYTES, SECTOR_BYTES));
          if (Arrays.equals(rest, new byte[rest.length])) {
            return;
          }
          throw damaged(file, offset);
        }
        long length = frame & ((1L << LENGTH_BITS) - 1);
        int padding = frame < 0 ? (int) (frame >>> LENGTH_BITS) & PADDING_MASK : 0;
        if ((length + padding) % Long.BYTES != 0) {
          throw damaged(file, offset);
        }
        int wanted = (int) Math.min(length, RECORD_BYTES_MAX) + padding;
        byte[] body = in.readNBytes(wanted);
        offset += Long.BYTES;
        if (body.length < wanted || !accept(ByteString.copyFrom(body, 0, wanted - padding))) {
          // A crash may cut off the last write, which no client was told of.
          if (isLast
              && isFrameIntact(length, body)
              && (body.length < wanted || isTorn(Arrays.copyOf(body, wanted - padding), offset))) {
            return;
          }
          throw damaged(file, offset - Long.BYTES);
        }
        offset += wanted;
      }
    }
  }

  private static BackupException damaged(Path file, long offset) {
    return EtcdReplay.cannotApply(file + " is damaged at byte " + offset);
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** A frame has no checksum, but its record begins with the length of the data. */
  private static boolean isFrameIntact(long length, byte[] body) {
    CodedInputStream in = CodedInputStream.newInstance(body);
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        long value = in.readRawVarint64();
        if (WireFormat.getTagFieldNumber(tag) == RECORD_DATA) {
          return value == 0 || in.getTotalBytesRead() + value == length;
        }
      }
    } catch (IOException e) {
      // Not even the beginning of the record was written.
    }
    return true;
  }

  /** Returns whether the part of a record in some sector of the disk was never written. */
  private static boolean isTorn(byte[] body, long offset) {
    boolean isZero = true;
    for (int i = 0; i < body.length; i++) {
      isZero &= body[i] == 0;
      if (i == body.length - 1 || (offset + i + 1) % SECTOR_BYTES == 0) {
        if (isZero) {
          return true;
        }
        isZero = true;
      }
    }
    return false;
  }

  /** Processes a record, and returns whether it is intact. */
  private boolean accept(ByteString bytes) throws BackupException {
    try {
      ProtoFields record = ProtoFields.parse(bytes);
      long type = record.number(RECORD_TYPE);
      ByteString data = record.bytes(RECORD_DATA);
      int stated = (int) record.number(RECORD_CHECKSUM);
      if (type < 1 || type > SNAPSHOT || (type != CHECKSUM && !continues(data, stated))) {
        return false;
      }
      checksum = stated;
      if (type == ENTRY) {
        entry(ProtoFields.parse(data));
      } else if (type == SNAPSHOT) {
        snapshot(ProtoFields.parse(data));
      }
      return true;
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  /** The JDK's CRC cannot resume from a value; XORing that into the first bytes does the same. */
  private boolean continues(ByteString data, int stated) {
    if (data.size() < Integer.BYTES) {
      return data.isEmpty() && stated == checksum;
    }
    ByteBuffer bytes = littleEndian(data.toByteArray());
    bytes.putInt(0, bytes.getInt(0) ^ checksum);
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue() == stated;
  }

  private void entry(ProtoFields entry) {
    long index = entry.number(ENTRY_INDEX);
    // A later leader's entry replaces the one at its index, and all after it.
    entries.tailMap(index, true).clear();
    if (index > appliedIndex) {
      boolean isRequest = entry.number(ENTRY_TYPE) == 0;
      entries.put(
          index,
          new Entry(
              entry.number(ENTRY_TERM), isRequest ? entry.bytes(ENTRY_DATA) : ByteString.EMPTY));
    }
  }

  private void snapshot(ProtoFields snapshot) throws BackupException {
    long index = snapshot.number(SNAPSHOT_INDEX);
    Entry last = entries.get(index);
    if (index > appliedIndex && (last == null || last.term() != snapshot.number(SNAPSHOT_TERM))) {
      throw gap();
    }
  }

  private BackupException gap() {
    return EtcdReplay.cannotApply(
        "the database ends at entry "
            + appliedIndex
            + ", and the log does not continue from there");
  }
}

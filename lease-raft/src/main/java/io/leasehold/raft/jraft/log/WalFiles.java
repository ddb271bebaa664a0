package io.leasehold.raft.jraft.log;

import io.leasehold.raft.jraft.log.WalScanner.Records;
import io.leasehold.raft.storage.db.RocksSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preallocates the Raft log's WAL files, so that a sync needs no journal commit, and truncates
 * their unsynced tails after a crash. Used by one thread at a time.
 */
public final class WalFiles {
  private static final Logger LOG = LoggerFactory.getLogger(WalFiles.class);
  private static final Pattern NAME = Pattern.compile("\\d+\\.log");

  /** Exists from before the first preallocation until a clean stop. */
  private static final String MARKER = "PREALLOCATED";

  /** RocksDB already reserves more than this for each file, but does not set the file's size. */
  private static final long FILE_BYTES = RocksSettings.MEMTABLE_BYTES;

  /**
   * RocksDB starts a new file without notice, and listing the folder is too slow for each write.
   */
  static final int APPENDS_PER_CHECK = 128;

  private static final long BYTES_PER_CHECK = FILE_BYTES / 8;

  private final Path folder;
  private final Path marker;
  private boolean isEnabled;
  private long appends;
  private long uncheckedBytes;

  public WalFiles(Path folder) {
    this.folder = folder;
    this.marker = folder.resolve(MARKER);
  }

  /**
   * Truncates each file to its intact records. Must precede every opening of the database. Needs no
   * disk space, and can be repeated after a crash.
   *
   * @throws IOException if a file has damage that no crash explains; no file is truncated then
   */
  public void recover() throws IOException {
    boolean mayBePreallocated = Files.exists(marker);
    List<Records> scanned = new ArrayList<>();
    List<Path> files = oldestFirst();
    for (Path file : files) {
      try {
        scanned.add(WalScanner.scan(file, mayBePreallocated));
      } catch (WalScanner.CorruptionException e) {
        throw file.equals(files.get(files.size() - 1)) ? e : mayBeLeftOver(file, e);
      }
    }
    verifyNoGaps(scanned);
    for (Records records : scanned) {
      if (records.isTorn()) {
        LOG.warn("{}: dropping an incomplete write at byte {}", records.file(), records.end());
      }
      if (mayBePreallocated || records.end() < records.size()) {
        try (RandomAccessFile file = new RandomAccessFile(records.file().toFile(), "rw")) {
          file.setLength(records.end());
          file.getFD().sync();
        }
      }
    }
  }

  /**
   * Ensures that the tail of an older file hides no records. A gap after a file without a tail is
   * legal, because RocksDB deletes obsolete files in any order.
   */
  private static void verifyNoGaps(List<Records> scanned) throws IOException {
    Records newer = null;
    for (int i = scanned.size() - 1; i >= 0; i--) {
      Records older = scanned.get(i);
      if (newer != null
          && older.end() < older.size()
          && older.nextSequence() < newer.firstSequence()) {
        String gap = "records are missing before " + newer.file().getFileName();
        throw mayBeLeftOver(
            older.file(), new WalScanner.CorruptionException(older.file(), older.end(), gap));
      }
      if (older.end() > 0) {
        newer = older;
      }
    }
  }

  /** A copy of a running member can have a file that the member has completed and deleted since. */
  private static IOException mayBeLeftOver(Path older, IOException damage) {
    return new IOException(
        "%s. If this directory was copied in several passes, %s may be left over from an earlier pass: stop the original member, and copy again with rsync --delete"
            .formatted(damage.getMessage(), older.getFileName()),
        damage);
  }

  /** Persists the marker, which allows preallocation. Call once the database is open. */
  void afterOpen() {
    try (FileChannel directory = FileChannel.open(folder)) {
      Files.write(marker, new byte[0]);
      directory.force(true);
      isEnabled = true;
    } catch (IOException e) {
      LOG.warn("{}: continuing without preallocation: {}", folder, e.toString());
    }
  }

  /** Preallocates the newest file if that is due. No append may run meanwhile. */
  void afterAppend(long bytes) {
    uncheckedBytes += bytes;
    if (!isEnabled || (appends++ % APPENDS_PER_CHECK != 0 && uncheckedBytes < BYTES_PER_CHECK)) {
      return;
    }
    uncheckedBytes = 0;
    try {
      List<Path> files = oldestFirst();
      if (!files.isEmpty()) {
        extend(files.get(files.size() - 1));
      }
    } catch (IOException e) {
      LOG.debug("{}: cannot preallocate: {}", folder, e.toString());
    }
  }

  private static void extend(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
      // The margin keeps this byte far from range deletions that another thread may be appending.
      long size = file.size();
      if (size > 0 && size < FILE_BYTES / 2) {
        file.write(ByteBuffer.allocate(1), FILE_BYTES - 1);
      }
    }
  }

  /** Leaves synced files of exact size, in which any damage is an error. */
  void afterClose() {
    isEnabled = false;
    try {
      recover();
      Files.deleteIfExists(marker);
    } catch (IOException e) {
      LOG.warn("{}: the log was not closed cleanly: {}", folder, e.toString());
    }
  }

  List<Path> oldestFirst() throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(NAME.asMatchPredicate())
          .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
          .map(folder::resolve)
          .toList();
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}

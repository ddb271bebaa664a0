package io.leasehold.raft.jraft.log;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Notices that a WAL file of the open log was deleted, replaced or truncated. RocksDB would go on
 * writing and syncing such a file without an error. Used by one thread at a time.
 */
final class WalLossDetector {
  /**
   * @param fileKey the file system's identity of the file, if it has one
   * @param startsWithZeros whether RocksDB has written at its old position after a truncation
   */
  private record Wal(Path path, @Nullable Object fileKey, long size, boolean startsWithZeros) {}

  private final WalFiles files;

  /** The files at the last check, by number. */
  private NavigableMap<Long, Wal> known = new TreeMap<>();

  WalLossDetector(WalFiles files) {
    this.files = files;
  }

  /** Takes note of the files of a database that was just opened or flushed. */
  void reset() throws IOException {
    known = list();
  }

  /** Describes a loss since the last check; null if there is none. */
  @Nullable String check(RocksDB db) throws IOException, RocksDBException {
    // A listing is not atomic, and RocksDB may switch to a new file during the first one.
    return findLoss(db) == null ? null : findLoss(db);
  }

  private @Nullable String findLoss(RocksDB db) throws IOException, RocksDBException {
    NavigableMap<Long, Wal> current = list();
    // Read after the listing, so that it covers each file that RocksDB had deleted by then.
    long oldestNeeded = db.getLongProperty("rocksdb.min-log-number-to-keep");
    for (Map.Entry<Long, Wal> entry : known.tailMap(oldestNeeded).entrySet()) {
      Wal before = entry.getValue();
      Wal now = current.get(entry.getKey());
      if (now == null || !Objects.equals(now.fileKey(), before.fileKey())) {
        return before.path().getFileName() + " was deleted";
      }
      // RocksDB cuts the preallocated space off a file that is no longer the newest.
      boolean isNewest = entry.getKey().equals(current.lastKey());
      if (now.startsWithZeros() || (now.size() < before.size() && (isNewest || now.size() == 0))) {
        return before.path().getFileName() + " was truncated";
      }
    }
    if (current.ceilingKey(oldestNeeded) == null) {
      return "the newest *.log file was deleted";
    }
    known = current;
    return null;
  }

  private NavigableMap<Long, Wal> list() throws IOException {
    NavigableMap<Long, Wal> wals = new TreeMap<>();
    for (Path path : files.oldestFirst()) {
      try (InputStream in = Files.newInputStream(path)) {
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
        boolean startsWithZeros =
            Arrays.equals(in.readNBytes(WalBlock.HEADER_BYTES), new byte[WalBlock.HEADER_BYTES]);
        wals.put(
            Long.parseLong(path.getFileName().toString().replace(".log", "")),
            new Wal(path, attributes.fileKey(), attributes.size(), startsWithZeros));
      } catch (NoSuchFileException e) {
        // It was deleted after the listing.
      }
    }
    return wals;
  }
}

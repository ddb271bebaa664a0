package io.leasehold.raft.jraft.snapshot;

import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Lists the table files of one snapshot. They are hard links, which take no space until RocksDB
 * deletes the state's own.
 *
 * @param bytesByName the size of each table
 */
public record SnapshotTables(long index, Map<String, Long> bytesByName) {
  public static final SnapshotTables NONE = new SnapshotTables(0, Map.of());

  /** Reads the list from disk. A snapshot that has been replaced meanwhile has no tables. */
  public static SnapshotTables read(Path snapshots, long index) {
    Path folder =
        snapshots.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index).resolve(Snapshots.FOLDER);
    File[] tables =
        folder.toFile().listFiles((parent, name) -> name.endsWith(Snapshots.TABLE_SUFFIX));
    return new SnapshotTables(
        index,
        tables == null
            ? Map.of()
            : Arrays.stream(tables).collect(Collectors.toMap(File::getName, File::length)));
  }

  public long bytes() {
    return bytesByName.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the size of the tables that are no longer in the state's folder. */
  public long obsoleteBytes(Path state) {
    return bytesByName.entrySet().stream()
        .filter(table -> !Files.exists(state.resolve(table.getKey())))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}

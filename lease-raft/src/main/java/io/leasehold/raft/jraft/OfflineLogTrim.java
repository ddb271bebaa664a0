package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DiskSpace;
import io.leasehold.raft.jraft.log.StoredLog;
import io.leasehold.raft.jraft.log.WalFiles;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.db.RocksDbLoader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees a disk that the Raft log has filled, before the member starts. It saves the state as a
 * snapshot and deletes the entries that the state holds, which needs no leader. It needs a few
 * kilobytes of space. A crash between the steps leaves what a crash of a running member could
 * leave. One thread.
 */
public final class OfflineLogTrim {
  private static final Logger LOG = LoggerFactory.getLogger(OfflineLogTrim.class);

  /** A smaller log is not what has filled the disk. */
  private static final long LOG_BYTES_MIN = 32L << 20;

  private OfflineLogTrim() {}

  /** Trims the log if the disk is low on space, and the log takes more than is free. */
  public static void runIfNeeded(DataDirectory directory) {
    DiskSpace space = directory.space();
    space.check();
    if (!space.isLow() || !Files.exists(directory.raftLog()) || !Files.exists(directory.state())) {
      return;
    }
    try {
      // Preallocated space must not count as entries.
      new WalFiles(directory.raftLog()).recover();
      long before = FileUtils.sizeOfDirectory(directory.raftLog().toFile());
      if (before > Math.max(LOG_BYTES_MIN, space.freeBytes())
          && !directory.logReset().isDisconnected()) {
        run(directory);
        LOG.info(
            "the disk is low on space: trimmed the Raft log from {} to {} MiB",
            before >> 20,
            FileUtils.sizeOfDirectory(directory.raftLog().toFile()) >> 20);
      }
    } catch (IOException | UncheckedIOException | RocksDBException | StateStoreException e) {
      LOG.warn("{}: cannot trim the Raft log: {}", directory.root(), Exceptions.message(e));
    }
  }

  static void run(DataDirectory directory) throws IOException, RocksDBException {
    releaseAllocations(directory.raftLog());
    releaseAllocations(directory.state());
    LocalSnapshotStorage snapshots = OfflineSnapshots.open(directory);
    RocksDbLoader.load(directory.root());
    // Trimming must not hide that a file was lost.
    long lastIndex = LogInspection.of(directory).last().index();
    try (RocksStateStore state = RocksStateStore.openWithoutCompactions(directory.state());
        StoredLog log = StoredLog.open(directory.raftLog())) {
      // A member may apply entries before its own disk has them. Equal terms show that the log's
      // entry is the one that was applied.
      long index = Math.min(state.appliedIndex(), lastIndex);
      if (index > snapshots.getLastSnapshotIndex() && log.term(index) == state.appliedTerm()) {
        SnapshotMeta meta =
            configuration(snapshots, log.configurationAt(index))
                .setLastIncludedIndex(index)
                .setLastIncludedTerm(state.appliedTerm())
                .build();
        OfflineSnapshots.write(snapshots, meta, state::checkpoint);
      }
      log.deleteBefore(Math.min(snapshots.getLastSnapshotIndex(), log.lastIndex()));
    }
  }

  /** Returns the newer of the configurations in the log's entry and in the last snapshot. */
  private static SnapshotMeta.Builder configuration(
      LocalSnapshotStorage snapshots, @Nullable LogEntry entry) throws IOException {
    if (entry != null && entry.getId().getIndex() > snapshots.getLastSnapshotIndex()) {
      return SnapshotMeta.newBuilder()
          .addAllPeers(names(entry.getPeers()))
          .addAllLearners(names(entry.getLearners()))
          .addAllOldPeers(names(entry.getOldPeers()))
          .addAllOldLearners(names(entry.getOldLearners()));
    }
    if (snapshots.getLastSnapshotIndex() == 0) {
      throw new IOException("neither the log nor a snapshot names the members");
    }
    return OfflineSnapshots.last(snapshots).toBuilder();
  }

  private static List<String> names(@Nullable List<PeerId> peers) {
    return peers == null ? List.of() : peers.stream().map(PeerId::toString).toList();
  }

  /** Frees the megabytes that RocksDB allocates beyond the end of a file that it appends to. */
  private static void releaseAllocations(Path folder) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "{MANIFEST-*,*.log}")) {
      for (Path file : files) {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
          open.setLength(open.length());
        }
      }
    }
  }
}

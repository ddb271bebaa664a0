package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.FileSource;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.snapshot.FileChecksum;
import io.leasehold.raft.jraft.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Opens and writes the snapshots of a member that is not running. Stateless. */
final class OfflineSnapshots {
  private OfflineSnapshots() {}

  static LocalSnapshotStorage open(DataDirectory directory) throws IOException {
    RaftOptions options = new RaftOptions();
    options.setSyncMeta(true);
    LocalSnapshotStorage storage =
        new LocalSnapshotStorage(directory.raftSnapshot().toString(), "", options);
    if (!storage.init(null)) {
      throw new IOException(directory.raftSnapshot() + ": cannot be opened");
    }
    return storage;
  }

  /** Describes the last snapshot; its index is 0 if there is none. */
  static SnapshotMeta last(LocalSnapshotStorage storage) throws IOException {
    long index = storage.getLastSnapshotIndex();
    if (index == 0) {
      return SnapshotMeta.getDefaultInstance();
    }
    String damage =
        "the list of files in the snapshot at index " + index + " is missing or damaged";
    try (SnapshotReader reader = storage.open()) {
      SnapshotMeta meta = reader == null ? null : reader.load();
      if (meta == null) {
        throw new IOException(damage);
      }
      return meta;
    } catch (RuntimeException e) {
      throw new IOException(damage, e); // JRaft wraps the errors of its parser
    }
  }

  /** Returns the folder with the state of the snapshot at an index. */
  static Path state(DataDirectory directory, long index) {
    return directory
        .raftSnapshot()
        .resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index)
        .resolve(Snapshots.FOLDER);
  }

  /** Writes a snapshot that replaces the last one. After a failure, the last one stays. */
  static void write(
      LocalSnapshotStorage storage, SnapshotMeta meta, RestoredRaftFiles.StateFiles stateFiles)
      throws IOException {
    SnapshotWriter writer = storage.create();
    if (writer == null) {
      throw new IOException("cannot create a directory for the snapshot");
    }
    try {
      Path folder = Path.of(writer.getPath(), Snapshots.FOLDER);
      stateFiles.write(folder);
      addFiles(writer, folder);
      boolean unused = writer.saveMeta(meta);
    } catch (IOException | RuntimeException e) {
      writer.setError(RaftError.EIO, "incomplete");
      throw e;
    } finally {
      writer.close();
    }
    if (storage.getLastSnapshotIndex() != meta.getLastIncludedIndex()) {
      throw new IOException(writer.getPath() + ": the snapshot cannot be written");
    }
  }

  private static void addFiles(SnapshotWriter writer, Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        LocalFileMeta meta =
            LocalFileMeta.newBuilder()
                .setSource(FileSource.FILE_SOURCE_LOCAL)
                .setChecksum(FileChecksum.of(file))
                .build();
        if (!writer.addFile(Snapshots.FOLDER + "/" + file.getFileName(), meta)) {
          throw new IOException(file + ": cannot be added to the snapshot's file list");
        }
      }
    }
  }
}

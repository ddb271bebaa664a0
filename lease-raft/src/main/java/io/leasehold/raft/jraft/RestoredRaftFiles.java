package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.FileSource;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.jraft.snapshot.FileChecksum;
import io.leasehold.raft.jraft.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes the Raft files of a member whose log begins with a snapshot. They are the snapshot, a
 * term, and the record of a {@linkplain io.leasehold.raft.directory.LogResetMarker reset}, after
 * which the member makes an empty log when it starts.
 *
 * <p>All members of a group are seeded alike. Stateless.
 */
public final class RestoredRaftFiles {
  /** Index of the last entry that the snapshot covers, and its term. */
  public static final long INDEX = 1;

  public static final long TERM = 1;

  /** JRaft's name for the file that stores the term and vote. */
  private static final String META_FILE = "raft_meta";

  private RestoredRaftFiles() {}

  /** Writes the files of the state into a folder that does not exist yet. */
  @FunctionalInterface
  public interface StateFiles {
    void write(Path folder) throws IOException;
  }

  /** Writes everything, in a directory in which Raft never ran. */
  public static void write(
      DataDirectory directory, Collection<PeerAddress> voters, StateFiles stateFiles)
      throws IOException {
    writeSnapshot(directory, voters, stateFiles);
    Files.createDirectories(directory.raftMeta());
    StablePBMeta meta =
        StablePBMeta.newBuilder().setTerm(TERM).setVotedfor(new PeerId().toString()).build();
    if (!new ProtoBufFile(directory.raftMeta().resolve(META_FILE).toString()).save(meta, true)) {
      throw new IOException(directory.raftMeta() + ": cannot be written");
    }
    directory.logReset().begin(INDEX + 1);
  }

  private static void writeSnapshot(
      DataDirectory directory, Collection<PeerAddress> voters, StateFiles stateFiles)
      throws IOException {
    RaftOptions options = new RaftOptions();
    options.setSyncMeta(true);
    LocalSnapshotStorage storage =
        new LocalSnapshotStorage(directory.raftSnapshot().toString(), "", options);
    SnapshotWriter writer = storage.init(null) ? storage.create() : null;
    if (writer == null) {
      throw new IOException(directory.raftSnapshot() + ": cannot be written");
    }
    try (writer) {
      Path folder = Path.of(writer.getPath(), Snapshots.FOLDER);
      stateFiles.write(folder);
      for (Path file : list(folder)) {
        LocalFileMeta meta =
            LocalFileMeta.newBuilder()
                .setSource(FileSource.FILE_SOURCE_LOCAL)
                .setChecksum(FileChecksum.of(file))
                .build();
        if (!writer.addFile(Snapshots.FOLDER + "/" + file.getFileName(), meta)) {
          throw new IOException(file + ": cannot be added to the snapshot's file list");
        }
      }
      SnapshotMeta.Builder meta =
          SnapshotMeta.newBuilder().setLastIncludedIndex(INDEX).setLastIncludedTerm(TERM);
      voters.forEach(address -> meta.addPeers(RaftSettings.peer(address).toString()));
      boolean unused = writer.saveMeta(meta.build());
    }
    if (storage.getLastSnapshotIndex() != INDEX) {
      throw new IOException(directory.raftSnapshot() + ": the snapshot cannot be written");
    }
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }
}

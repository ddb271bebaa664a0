package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.node.RaftSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;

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
  static final String META_FILE = "raft_meta";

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
    SnapshotMeta.Builder snapshot =
        SnapshotMeta.newBuilder().setLastIncludedIndex(INDEX).setLastIncludedTerm(TERM);
    voters.forEach(address -> snapshot.addPeers(RaftSettings.peer(address).toString()));
    OfflineSnapshots.write(OfflineSnapshots.open(directory), snapshot.build(), stateFiles);
    Files.createDirectories(directory.raftMeta());
    StablePBMeta meta =
        StablePBMeta.newBuilder().setTerm(TERM).setVotedfor(new PeerId().toString()).build();
    if (!new ProtoBufFile(directory.raftMeta().resolve(META_FILE).toString()).save(meta, true)) {
      throw new IOException(directory.raftMeta() + ": cannot be written");
    }
    directory.logReset().begin(INDEX + 1);
  }
}

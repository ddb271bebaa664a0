package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.log.StoredLog;
import io.leasehold.raft.jraft.log.WalFiles;
import io.leasehold.raft.storage.db.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.rocksdb.RocksDBException;

/**
 * Verifies the vote, the last snapshot and the log after it, before JRaft opens them. Opening would
 * discard what remains of a lost file, so that the file could no longer be put back.
 *
 * @param snapshot the last entry in the snapshot
 * @param last the last entry in the log, or else in the snapshot
 * @param voters the last configuration; empty if there is none
 */
public record LogInspection(LogPosition snapshot, LogPosition last, ConfigurationEntry voters) {
  /**
   * Inspects a directory that this process has locked. Truncates only what was never synced.
   *
   * @throws IOException if data is lost or damaged; the message says which
   */
  public static LogInspection of(DataDirectory directory) throws IOException {
    SnapshotMeta meta = OfflineSnapshots.last(OfflineSnapshots.open(directory));
    LogPosition snapshot = new LogPosition(meta.getLastIncludedTerm(), meta.getLastIncludedIndex());
    LogInspection withoutLog = new LogInspection(snapshot, snapshot, votersOf(meta));
    if (!hasVote(directory) || directory.logReset().isDisconnected()) {
      return withoutLog;
    }
    new WalFiles(directory.raftLog()).recover();
    try (StoredLog log = StoredLog.openReadOnly(directory.raftLog())) {
      long gap = log.firstGapAfter(snapshot.index());
      if (gap != 0) {
        throw new IOException(
            "entry %s is missing from the Raft log and its snapshot, so a file of them was lost"
                .formatted(gap));
      }
      return withoutLog.followedBy(log);
    } catch (RocksDBException e) {
      throw new IOException(directory.raftLog() + ": " + Database.reason(e), e);
    }
  }

  private LogInspection followedBy(StoredLog log) throws RocksDBException {
    long lastIndex = log.lastIndex();
    if (lastIndex <= snapshot.index()) {
      return this;
    }
    LogEntry configuration = log.configurationAt(lastIndex);
    return new LogInspection(
        snapshot,
        snapshot.max(new LogPosition(log.term(lastIndex), lastIndex)),
        configuration != null && configuration.getId().getIndex() > snapshot.index()
            ? votersOf(configuration)
            : voters);
  }

  private static boolean hasVote(DataDirectory directory) throws IOException {
    Path file = directory.raftMeta().resolve(RestoredRaftFiles.META_FILE);
    StablePBMeta vote;
    try {
      vote = new ProtoBufFile(file.toString()).load();
    } catch (IOException | RuntimeException e) {
      throw new IOException(
          file + ": the term and vote cannot be read: " + Exceptions.message(e), e);
    }
    if (vote == null && directory.syncedPosition().get().index() > 0) {
      throw new IOException(file + " is missing");
    }
    return vote != null;
  }

  private static ConfigurationEntry votersOf(SnapshotMeta meta) {
    return new ConfigurationEntry(
        new LogId(meta.getLastIncludedIndex(), meta.getLastIncludedTerm()),
        new Configuration(meta.getPeersList().stream().map(PeerId::parsePeer).toList()),
        new Configuration(meta.getOldPeersList().stream().map(PeerId::parsePeer).toList()));
  }

  private static ConfigurationEntry votersOf(LogEntry entry) {
    return new ConfigurationEntry(
        entry.getId(),
        new Configuration(entry.getPeers()),
        new Configuration(Objects.requireNonNullElse(entry.getOldPeers(), List.of())));
  }
}

package io.leasehold.raft.start;

import io.leasehold.core.state.StateStoreException;
import io.leasehold.core.time.RandomSource;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.directory.ClusterFile;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DataDirectoryException;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.directory.RestoredFolder;
import io.leasehold.raft.directory.UnfinishedRestore;
import io.leasehold.raft.jraft.RestoredRaftFiles;
import io.leasehold.raft.state.RestoreSettings;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.storage.backup.RestoredStateWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;

/**
 * Describes a member restored from a backup, and creates its data directory. The restored cluster
 * is a new one: members of the original cannot join it.
 *
 * @param name the member's name, one of those in {@code members}
 * @param members each member's peer address, by name
 * @param token distinguishes clusters with the same members
 * @param origin differs for each backup, so that members with different states cannot form a
 *     cluster
 * @param voters names of the initial voters; the other members join without data
 */
public record RestoredMember(
    Path dataDirectory,
    String name,
    SortedMap<String, PeerAddress> members,
    String token,
    String origin,
    Set<String> voters) {

  public RestoredMember {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    voters = Set.copyOf(voters);
    if (!members.containsKey(name) || !members.keySet().containsAll(voters)) {
      throw new IllegalArgumentException(
          "member " + name + " or one of " + voters + " is not among " + members.keySet());
    }
  }

  /**
   * Returns the cluster ID derived from the token and members alone. If it equals the original
   * cluster's ID, the settings cannot distinguish the two clusters.
   */
  public long clusterIdBySettings() {
    return ClusterIdentity.ofNew(token, members).id();
  }

  /**
   * Creates the data directory, which must be empty, missing, or left by an interrupted restore.
   * Leaves nothing behind when it fails. Blocks.
   *
   * @throws RaftStartException if it fails; the message is one line that says why
   */
  public void create(StateSource source, RestoreSettings settings, RandomSource random)
      throws RaftStartException {
    Path root = dataDirectory.toAbsolutePath().normalize();
    requireEmpty(root);
    ClusterIdentity cluster;
    DataDirectory directory;
    try {
      cluster = ClusterIdentity.ofRestored(token, members, fullOrigin(source));
      directory = DataDirectory.open(root, name, cluster.id(), random);
    } catch (IOException | DataDirectoryException | StateStoreException e) {
      // The files may be those of another process.
      throw new RaftStartException(Exceptions.message(e), e);
    }
    try {
      try (directory) {
        UnfinishedRestore.begin(root);
        RestoredRaftFiles.write(
            directory,
            cluster.raftAddresses().entrySet().stream()
                .filter(member -> voters.contains(member.getKey()))
                .map(Map.Entry::getValue)
                .toList(),
            snapshot ->
                RestoredStateWriter.write(
                    directory.state(),
                    snapshot,
                    source,
                    settings,
                    RestoredRaftFiles.INDEX,
                    RestoredRaftFiles.TERM));
        ClusterFile.write(root, MemberIdentity.ofInitialMember(cluster, name));
        directory.markStarted();
        // Written last: without an identity, the data belongs to no member.
        directory.establish();
        directory.requireClusterVersion(settings.clusterVersion(source.summary()));
        UnfinishedRestore.end(root);
      }
    } catch (IOException | DataDirectoryException | StateStoreException e) {
      empty(root);
      throw new RaftStartException(Exceptions.message(e), e);
    } catch (RuntimeException e) {
      empty(root);
      throw e;
    }
  }

  /**
   * Clients know an incarnation without an ID by its cluster ID, and follow it to its successor.
   */
  private String fullOrigin(StateSource source) throws IOException {
    long formerCluster = source.summary().servedClusterId();
    return formerCluster == 0 || RestoredStateWriter.hasIncarnationId(source)
        ? origin
        : ClusterIdentity.originInCluster(origin, formerCluster);
  }

  private static void requireEmpty(Path root) throws RaftStartException {
    if (!Files.exists(root)) {
      return;
    }
    if (!Files.isDirectory(root)) {
      throw new RaftStartException(root + " is not a directory; choose another --data-dir");
    }
    try {
      UnfinishedRestore.discard(root);
      try (Stream<Path> files = Files.list(root)) {
        if (!files.allMatch(UnfinishedRestore::isHarmless)) {
          throw new RaftStartException(
              root + " is not empty; restore into a new or empty directory");
        }
      }
    } catch (IOException e) {
      throw new RaftStartException(root + " cannot be used: " + Exceptions.message(e), e);
    }
  }

  private static boolean isData(Path file) {
    return !file.endsWith(RestoredFolder.LOST_AND_FOUND);
  }

  /** Deletes everything created in a directory that was empty. */
  private static void empty(Path root) {
    try (Stream<Path> files = Files.list(root)) {
      for (Path file : files.filter(RestoredMember::isData).toList()) {
        PathUtils.delete(file);
      }
    } catch (IOException e) {
      // The earlier failure is the one that gets reported.
    }
  }
}

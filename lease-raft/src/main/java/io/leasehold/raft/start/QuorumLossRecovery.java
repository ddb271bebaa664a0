package io.leasehold.raft.start;

import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.state.RestoreMarker;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.core.time.RandomSource;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.directory.ClusterFile;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DataDirectoryException;
import io.leasehold.raft.directory.RestoredFolder;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.jraft.OfflineLogReplay;
import io.leasehold.raft.state.StateCopy;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.storage.RocksStateStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a cluster that lost its majority, from the data of one stopped member. Used by one
 * thread.
 *
 * <p>The former data are not changed, and stay in a folder of the data directory.
 */
public final class QuorumLossRecovery implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumLossRecovery.class);

  private final DataDirectory directory;
  private final ClusterIdentity cluster;
  private final OfflineLogReplay log;
  private final long appliedIndex;
  private final SortedMap<String, MemberRecord> members = new TreeMap<>();

  /** The Raft addresses of the voters and of this member, by name. */
  private final SortedMap<String, PeerAddress> raftAddresses = new TreeMap<>();

  private QuorumLossRecovery(
      DataDirectory directory,
      ClusterIdentity cluster,
      OfflineLogReplay log,
      RocksStateStore state) {
    this.directory = directory;
    this.cluster = cluster;
    this.log = log;
    this.appliedIndex = state.appliedIndex();
    readMembers(state);
    if (raftAddresses.isEmpty()) {
      raftAddresses.putAll(cluster.raftAddresses());
    }
  }

  private void readMembers(RocksStateStore state) {
    state.records().forEachMember(member -> members.put(member.name(), member));
    state
        .records()
        .forEachMembership(
            member -> {
              boolean isVoter =
                  member.isPresent() && !member.isLearner() && !member.name().isEmpty();
              if (isVoter || member.name().equals(directory.memberName())) {
                raftAddresses.put(member.name(), PeerAddress.parse(member.raftAddress()));
              }
            });
  }

  /**
   * Applies the whole log to a copy of the state. After a crash only the log may know the members
   * that were added. Those that it removes stay, since their removal may never have been committed.
   */
  private void replay(RocksStateStore state) throws IOException {
    RestoredFolder.discard(directory.root());
    Files.createDirectories(RestoredFolder.restored(directory.root()));
    state.checkpoint(wholeState());
    try (RocksStateStore whole = RocksStateStore.open(wholeState())) {
      log.applyTo(whole);
      readMembers(whole);
    }
  }

  private Path wholeState() {
    return RestoredFolder.restored(directory.root()).resolve("state");
  }

  /** Returns whether a recovery was interrupted while moving the data. */
  public static boolean isUnfinished(Path dataDirectory) {
    return RestoredFolder.isBeingMoved(dataDirectory.toAbsolutePath().normalize());
  }

  /** Finishes an interrupted recovery. */
  public static void finish(Path dataDirectory) throws RaftStartException {
    Path root = dataDirectory.toAbsolutePath().normalize();
    try {
      RestoredFolder.move(root);
    } catch (IOException e) {
      throw new RaftStartException(root + ": the recovery cannot be finished: " + e, e);
    }
  }

  /** Opens the data of a member, which must be stopped. */
  public static QuorumLossRecovery open(Path dataDirectory) throws RaftStartException {
    DataDirectory directory;
    try {
      directory = DataDirectory.reopen(dataDirectory);
    } catch (DataDirectoryException e) {
      throw new RaftStartException(Exceptions.message(e), e);
    }
    OfflineLogReplay log = null;
    try {
      ClusterIdentity cluster = ClusterFile.read(directory.root());
      log = OfflineLogReplay.open(directory);
      try (RocksStateStore state = RocksStateStore.open(directory.state())) {
        QuorumLossRecovery opened = new QuorumLossRecovery(directory, cluster, log, state);
        opened.replay(state);
        return opened;
      }
    } catch (IOException | StateStoreException e) {
      if (log != null) {
        log.close();
      }
      discardReplay(directory);
      directory.close();
      throw new RaftStartException(directory.root() + ": " + Exceptions.message(e), e);
    }
  }

  public Path dataDirectory() {
    return directory.root();
  }

  public String name() {
    return directory.memberName();
  }

  /** Returns the names of all members that vote, and of this one. */
  public Set<String> names() {
    return raftAddresses.keySet();
  }

  /** Returns why this member would withhold its vote if it were started; null if it would not. */
  public @Nullable String withheldVote() throws RaftStartException {
    boolean hasJoined = !directory.isJoining() && knowsMembers();
    return votingRight()
        .reasonWithheld(Math.max(lastIndex(), appliedIndex), hasJoined ? names() : Set.of());
  }

  /** Returns false for a replacement whose copy of the log ends before its own record. */
  public boolean knowsMembers() throws RaftStartException {
    return votingRight().acceptsConfiguration(0, members());
  }

  private VotingRight votingRight() throws RaftStartException {
    try {
      return new VotingRight(directory);
    } catch (DataDirectoryException e) {
      throw new RaftStartException(Exceptions.message(e), e);
    }
  }

  /** Returns the member records, sorted by name. */
  public List<MemberRecord> members() {
    return List.copyOf(members.values());
  }

  /** Returns the index of the last entry that is applied, and so was committed. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Returns the index of the last entry in the log, committed or not. */
  public long lastIndex() {
    return log.lastIndex();
  }

  /** Returns the term of the last entry in the log. */
  public long lastTerm() {
    return log.lastTerm();
  }

  /**
   * Copies the state as it is with the whole log applied, to be closed before {@link #begin}. An
   * entry that is not known to be committed may have been acknowledged by members that are gone.
   */
  public StateCopy copyState() throws RaftStartException {
    try (RocksStateStore whole = RocksStateStore.open(wholeState())) {
      return whole.copy(
          ClusterIdentity.ofNew(cluster.token(), cluster.raftAddresses()).id(),
          cluster.id(),
          Long.MAX_VALUE);
    } catch (StateStoreException e) {
      throw new RaftStartException(directory.root() + ": " + Exceptions.message(e), e);
    }
  }

  /**
   * Bootstraps a new cluster from a state, with this member as the only voter. The other members
   * join without data. This member restarts with its existing settings.
   *
   * @param origin see {@link RestoredMember#origin}
   */
  public void begin(
      StateSource source, RestoreMarker restoration, String origin, RandomSource random)
      throws RaftStartException {
    Path root = directory.root();
    try {
      RestoredFolder.discard(root);
      new RestoredMember(
              RestoredFolder.restored(root),
              name(),
              raftAddresses,
              cluster.token(),
              origin,
              Set.of(name()))
          .create(source, restoration, random);
      log.close();
      RestoredFolder.move(root);
    } catch (IOException e) {
      throw new RaftStartException(root + ": the old data cannot be moved: " + e, e);
    }
  }

  /** Returns the token of the cluster, which the new one keeps. */
  public String token() {
    return cluster.token();
  }

  /** Returns the folder in which the former data are kept. */
  public Path former() {
    return RestoredFolder.former(directory.root());
  }

  @Override
  public void close() {
    log.close();
    discardReplay(directory);
    directory.close();
  }

  private static void discardReplay(DataDirectory directory) {
    try {
      if (!RestoredFolder.isBeingMoved(directory.root())) {
        RestoredFolder.discard(directory.root());
      }
    } catch (IOException e) {
      LOG.warn(
          "{}: cannot be deleted: {}", RestoredFolder.restored(directory.root()), e.toString());
    }
  }
}

package io.leasehold.raft.start;

import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.core.time.RandomSource;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.directory.ClusterFile;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DataDirectoryException;
import io.leasehold.raft.directory.RestoredFolder;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.jraft.LogInspection;
import io.leasehold.raft.jraft.OfflineLogReplay;
import io.leasehold.raft.state.RestoreSettings;
import io.leasehold.raft.state.StateCopy;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.db.Database;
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
  private LogPosition applied = LogPosition.NONE;
  private LogPosition last = LogPosition.NONE;
  private @Nullable LogPosition missingEntry;
  private @Nullable String damage;

  private final SortedMap<String, MemberRecord> members = new TreeMap<>();

  /** The Raft addresses of the voters and of this member, by name. */
  private final SortedMap<String, PeerAddress> raftAddresses = new TreeMap<>();

  private QuorumLossRecovery(DataDirectory directory) throws IOException {
    this.directory = directory;
    this.cluster = ClusterFile.read(directory.root());
    this.damage = directory.lostFiles();
  }

  /** Copies the state. The snapshot and the log can rebuild one that is damaged. */
  private void copyAppliedState() throws IOException {
    RestoredFolder.discard(directory.root());
    Files.createDirectories(RestoredFolder.restored(directory.root()));
    try (RocksStateStore state = RocksStateStore.open(directory.state())) {
      readMembers(state);
      state.checkpoint(wholeState());
      applied = new LogPosition(state.appliedTerm(), state.appliedIndex());
    } catch (StateStoreException e) {
      if (!Database.isDamage(e.getCause())) {
        throw e;
      }
      noteDamage(Exceptions.message(e));
    }
    if (raftAddresses.isEmpty()) {
      raftAddresses.putAll(cluster.raftAddresses());
    }
  }

  private void inspectLog() throws RaftStartException {
    try {
      LogInspection log = LogInspection.of(directory);
      applied = applied.max(log.snapshot());
      LogPosition required = votingRight().requiredEntry(applied);
      missingEntry = log.last().isBefore(required) ? required : null;
    } catch (IOException e) {
      noteDamage(Exceptions.message(e));
    }
  }

  private void noteDamage(@Nullable String finding) {
    if (damage == null) {
      damage = finding;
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
  private void replay() throws IOException {
    try (RocksStateStore whole = RocksStateStore.open(wholeState())) {
      noteDamage(OfflineLogReplay.applyTo(directory, whole, wholeState().resolveSibling("log")));
      last = new LogPosition(whole.appliedTerm(), whole.appliedIndex());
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

  /** Opens the data of a member, which must be stopped, and may have lost files. */
  public static QuorumLossRecovery open(Path dataDirectory) throws RaftStartException {
    DataDirectory directory;
    try {
      directory = DataDirectory.reopen(dataDirectory);
    } catch (DataDirectoryException e) {
      throw new RaftStartException(Exceptions.message(e), e);
    }
    try {
      QuorumLossRecovery opened = new QuorumLossRecovery(directory);
      opened.copyAppliedState();
      opened.inspectLog();
      opened.replay();
      return opened;
    } catch (IOException | StateStoreException | RaftStartException e) {
      discardReplay(directory);
      directory.close();
      String remedy =
          Database.isDamage(e.getCause())
              ? ". Neither the state nor its snapshot can be used: recover from another member, or restore a backup"
              : "";
      throw new RaftStartException(directory.root() + ": " + Exceptions.message(e) + remedy, e);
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
    if (damage != null) {
      return damage;
    }
    boolean hasJoined = !directory.isJoining() && knowsMembers();
    return votingRight().reasonWithheld(lastIndex(), hasJoined ? names() : Set.of());
  }

  /** As {@link io.leasehold.raft.ReplicaMaintenance#missingEntry}, if this member were started. */
  public @Nullable LogPosition missingEntry() throws RaftStartException {
    return withheldVote() == null ? missingEntry : null;
  }

  /**
   * Returns whether files are damaged, or the log ends before an entry that the member has stored.
   */
  public boolean hasLostData() {
    return damage != null || missingEntry != null;
  }

  /** Returns the index up to which the log is known to have been synced; 0 if that is unknown. */
  public long syncedIndex() {
    return directory.syncedPosition().get().index();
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
    return applied.index();
  }

  /** Returns the index of the last entry that a recovery keeps, committed or not. */
  public long lastIndex() {
    return last.index();
  }

  /** Returns the term of the last entry that a recovery keeps. */
  public long lastTerm() {
    return last.term();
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
      StateSource source, RestoreSettings settings, String origin, RandomSource random)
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
          .create(source, settings, random);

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

package io.leasehold.raft.directory;

import static io.leasehold.raft.directory.AccessErrors.reason;
import static io.leasehold.raft.directory.AccessErrors.whyNotWritable;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.Remedies;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Locks the data directory of one member, and checks that it belongs to this member and cluster.
 * Its identity is a random number, made with the directory. The identity distinguishes a member
 * from one that lost its data and came back under the same name. Until Raft has run in it, the
 * directory is not bound to a cluster: the settings of a first start may be corrected.
 *
 * <p>Used at start, by one thread, unless a method says otherwise. Every refusal is one line that
 * names the directory, says what is wrong and what to do; none of them destroys anything.
 */
public final class DataDirectory implements AutoCloseable {
  /** Exists once the cluster has confirmed this directory; holds the peer URL on record. */
  private static final String STARTED_FILE = "started";

  /** Exists while the member is replacing its previous identity and does not vote yet. */
  private static final String JOINING_FILE = "joining";

  /** Exists once a joining member's previous identity has lost its vote. */
  private static final String RECORDED_FILE = "recorded";

  /** Exists once a member that applies etcd's variables has used the directory. */
  public static final String VARIABLES_MARKER = "reads-etcd-variables";

  private static final String CHOOSE_ANOTHER = "; choose another with --data-dir";

  private static final int HEX = 16;

  /** A directory that has an identity gets no other. */
  private static final long NOT_DRAWN = 0;

  private final Path root;
  private final RaftFolders raft;
  private final DiskSpace space;
  private final SyncedPosition syncedPosition;
  private volatile IdentityFile identity;
  private final @Nullable DirectoryLock lock;
  private final boolean fresh;
  private boolean established;

  private DataDirectory(
      Path root,
      IdentityFile identity,
      @Nullable DirectoryLock lock,
      boolean fresh,
      boolean established) {
    this.root = root;
    this.raft = new RaftFolders(root.resolve("raft"));
    this.space = DiskSpace.of(root, List.of(root, raft.log(), raft.meta(), state(root)));
    this.syncedPosition = new SyncedPosition(raft.root().resolve("last-synced"));
    this.identity = identity;
    this.lock = lock;
    this.fresh = fresh;
    this.established = established;
  }

  /** Opens, and creates if need be, the directory of the named member of the given cluster. */
  public static DataDirectory open(Path dir, String memberName, long clusterId, RandomSource random)
      throws DataDirectoryException {
    DataDirectory directory = lockAndOpen(dir, memberName, clusterId, random);
    try {
      directory.refuseLostFiles();
      return directory;
    } catch (DataDirectoryException e) {
      directory.close();
      throw e;
    }
  }

  private static DataDirectory lockAndOpen(
      Path dir, String memberName, long clusterId, RandomSource random)
      throws DataDirectoryException {
    Path root = dir.toAbsolutePath().normalize();
    if (memberName.isBlank() || memberName.chars().anyMatch(Character::isISOControl)) {
      throw new DataDirectoryException(
          root + ": a member's name must not be blank or contain control characters; check --name");
    }
    create(root);
    DirectoryLock lock = lock(root);
    try {
      return open(root, memberName, clusterId, random, lock);
    } catch (IOException e) {
      lock.close();
      throw new DataDirectoryException(root + ": cannot be read: " + reason(e), e);
    } catch (DataDirectoryException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Refuses what {@link #open} would, except a directory that is locked. Writes nothing, so a
   * member may be running in it.
   */
  public static void check(Path dir, String memberName, long clusterId)
      throws DataDirectoryException {
    Path root = dir.toAbsolutePath().normalize();
    Path existing = root;
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    String subject =
        root + (existing.equals(root) ? ":" : ": cannot be created, " + existing + " is");
    if (!Files.isDirectory(existing)) {
      throw new DataDirectoryException(subject + " not a directory" + CHOOSE_ANOTHER);
    }
    if (!Files.isWritable(existing)) {
      throw new DataDirectoryException(subject + whyNotWritable(existing, root));
    }
    try {
      open(root, memberName, clusterId, () -> NOT_DRAWN, null).refuseLostFiles();
    } catch (IOException e) {
      throw new DataDirectoryException(root + ": cannot be read: " + reason(e), e);
    }
  }

  /** Records that the member of a directory applies etcd's variables from now on. */
  public static void markVariables(Path dir) throws IOException {
    Path marker = dir.resolve(VARIABLES_MARKER);
    if (!Files.exists(marker)) {
      IdentityFile.replace(marker, "This member applies ETCD_* environment variables.\n");
    }
  }

  /** Returns the name of the member that a directory belongs to. */
  public static String memberNameIn(Path dir) throws IOException {
    return IdentityFile.read(dir).name();
  }

  /** Opens the directory of any member that has run before, even if it has lost files. */
  public static DataDirectory reopen(Path dir) throws DataDirectoryException {
    Path root = dir.toAbsolutePath().normalize();
    if (!Files.exists(root.resolve(IdentityFile.FILE))) {
      throw new DataDirectoryException(
          root + " is not a member's data directory: it has no " + IdentityFile.FILE);
    }
    IdentityFile known = read(root);
    return lockAndOpen(
        root, known.name(), Long.parseUnsignedLong(known.cluster(), HEX), () -> NOT_DRAWN);
  }

  private static DataDirectory open(
      Path root,
      String memberName,
      long clusterId,
      RandomSource random,
      @Nullable DirectoryLock lock)
      throws DataDirectoryException, IOException {
    if (!Files.exists(root.resolve(IdentityFile.FILE))) {
      refuseStrayData(root);
      IdentityFile made =
          new IdentityFile(
              hex(clusterId),
              memberName,
              hex(random.nextLong()) + hex(random.nextLong()),
              ClusterVersion.NONE,
              0);
      return new DataDirectory(root, made, lock, true, false);
    }
    String quarantined = Quarantine.objection(root);
    if (quarantined != null) {
      throw new DataDirectoryException(quarantined);
    }
    IdentityFile known = read(root);
    refuseOtherName(root, known, memberName);
    boolean isBound = known.cluster().equals(hex(clusterId));
    if (!isBound && hasRun(root)) {
      throw new DataDirectoryException(
          root
              + ": belongs to cluster "
              + known.cluster()
              + ", not to "
              + hex(clusterId)
              + "; check --initial-cluster, --initial-cluster-token and --data-dir");
    }
    // If the marker was lost, an incarnation also proves that the directory was confirmed.
    boolean started =
        Files.exists(root.resolve(STARTED_FILE))
            || (isBound && known.incarnation() != 0 && !Files.exists(root.resolve(JOINING_FILE)));
    // The same identity, since the cluster may have it on record already.
    IdentityFile own =
        isBound
            ? known
            : new IdentityFile(
                hex(clusterId), memberName, known.identity(), known.clusterVersion(), 0);
    return new DataDirectory(root, own, lock, !started, isBound);
  }

  private void refuseLostFiles() throws DataDirectoryException {
    try {
      String lost = lostFiles();
      if (lost != null) {
        throw new DataDirectoryException(
            "%s: %s, although member %s has run here; without that data the member may not vote%s"
                .formatted(root, lost, memberName(), Remedies.LOST_DATA));
      }
    } catch (IOException e) {
      throw new DataDirectoryException(root + ": cannot be read: " + reason(e), e);
    }
  }

  /** Describes the files of the log or the vote that are gone; null if none are. */
  public @Nullable String lostFiles() throws IOException {
    return Files.exists(root.resolve(IdentityFile.FILE)) ? raft.objection(identity()) : null;
  }

  /**
   * Returns whether Raft may have run in a directory. If not, it holds no vote and no log, and only
   * the member's name in its identity is binding.
   */
  static boolean hasRun(Path root) throws IOException {
    return Files.exists(root.resolve(STARTED_FILE))
        || Files.exists(root.resolve(RECORDED_FILE))
        || new RaftFolders(root.resolve("raft")).holdAnything();
  }

  /**
   * Returns whether the cluster has not confirmed this directory yet: the member is new, or lost
   * its data.
   */
  public boolean isFresh() {
    return fresh;
  }

  public String memberName() {
    return identity.name();
  }

  public String identity() {
    return identity.identity();
  }

  public Path root() {
    return root;
  }

  public Path raftLog() {
    return raft.log();
  }

  public Path raftMeta() {
    return raft.meta();
  }

  public Path raftSnapshot() {
    return raft.snapshot();
  }

  /** Returns the record of resets of the Raft log. */
  public LogResetMarker logReset() {
    return new LogResetMarker(raft);
  }

  public SyncedPosition syncedPosition() {
    return syncedPosition;
  }

  public Path state() {
    return state(root);
  }

  /** Returns the disk space monitor for this directory. */
  public DiskSpace space() {
    return space;
  }

  /**
   * Persists the identity, and binds this directory to its cluster. Does nothing when both are
   * there already. Call before the Raft library first opens its folders.
   */
  public void establish() throws DataDirectoryException {
    if (established) {
      return;
    }
    try {
      raft.mark(identity.identity());
      markVariables(root);
      identity.write(root);
      established = true;
    } catch (IOException e) {
      throw new DataDirectoryException(
          root + ": cannot write the member's identity: " + reason(e) + CHOOSE_ANOTHER, e);
    }
  }

  /** Returns the cluster version that a release has to understand to open this directory. */
  public int clusterVersion() {
    return identity.clusterVersion();
  }

  /** Returns the ID of the incarnation that the log belongs to; 0 until it is known. Any thread. */
  public long incarnation() {
    return identity.incarnation();
  }

  /**
   * Makes releases that do not understand a cluster version refuse this directory. Does nothing
   * when they do so already. Apply thread.
   */
  public void requireClusterVersion(int version) throws DataDirectoryException {
    if (version > identity.clusterVersion()) {
      rewrite(version, identity.incarnation());
    }
  }

  /**
   * Binds this directory to an incarnation for good. The state has the ID too, but loses its last
   * entries in a crash. Apply thread.
   */
  public void bindIncarnation(long incarnation) throws DataDirectoryException {
    if (identity.incarnation() == 0) {
      rewrite(identity.clusterVersion(), incarnation);
    } else if (identity.incarnation() != incarnation) {
      throw new DataDirectoryException(
          String.format(
              "%s: belongs to incarnation %016x, but its log to incarnation %016x%s",
              root, identity.incarnation(), incarnation, Remedies.LOST_DATA));
    }
  }

  private void rewrite(int version, long incarnation) throws DataDirectoryException {
    IdentityFile raised =
        new IdentityFile(
            identity.cluster(), identity.name(), identity.identity(), version, incarnation);
    try {
      raised.write(root);
      identity = raised;
    } catch (IOException e) {
      throw new DataDirectoryException(
          root.resolve(IdentityFile.FILE) + ": cannot be written: " + reason(e), e);
    }
  }

  /**
   * Records that the cluster has registered this directory for the member, which may then start
   * without asking for admission.
   */
  public void markStarted() throws DataDirectoryException {
    mark(STARTED_FILE, true);
  }

  /** Returns the peer URL under which this directory was last registered; empty if not known. */
  public String registeredUrl() throws DataDirectoryException {
    Path file = root.resolve(STARTED_FILE);
    try {
      return Files.exists(file) ? Files.readString(file).strip() : "";
    } catch (IOException e) {
      throw new DataDirectoryException(file + ": cannot be read: " + reason(e), e);
    }
  }

  /** Records the peer URL under which the cluster has registered this directory. */
  public void markRegistered(String url) throws DataDirectoryException {
    Path file = root.resolve(STARTED_FILE);
    try {
      if (!registeredUrl().equals(url)) {
        IdentityFile.replace(file, url + "\n");
      }
    } catch (IOException e) {
      throw new DataDirectoryException(file + ": cannot be written: " + reason(e), e);
    }
  }

  /** Returns whether the member is to be added to the voters before it takes part in votes. */
  public boolean isJoining() {
    return Files.exists(root.resolve(JOINING_FILE));
  }

  /** Records that the member has started to replace its previous identity. */
  public void markJoining() throws DataDirectoryException {
    mark(JOINING_FILE, true);
  }

  /** Returns whether the previous identity has permanently lost its vote. */
  public boolean isReplacementOnRecord() {
    return Files.exists(root.resolve(RECORDED_FILE));
  }

  /** Returns the file that {@link VotingRight#markRecorded} writes. */
  Path recordedFile() {
    return root.resolve(RECORDED_FILE);
  }

  /** Records that the member has become a voter, or that its replacement was refused. */
  public void markJoined() throws DataDirectoryException {
    mark(JOINING_FILE, false);
  }

  private void mark(String name, boolean present) throws DataDirectoryException {
    Path file = root.resolve(name);
    try {
      if (present && !Files.exists(file)) {
        Files.createFile(file);
      } else if (!present) {
        Files.deleteIfExists(file);
      }
      IdentityFile.syncDirectory(root);
    } catch (IOException e) {
      throw new DataDirectoryException(file + ": cannot be written: " + reason(e), e);
    }
  }

  /** Releases the lock. */
  @Override
  public void close() {
    if (lock != null) {
      lock.close();
    }
  }

  private static void create(Path root) throws DataDirectoryException {
    try {
      Files.createDirectories(root);
    } catch (FileAlreadyExistsException e) {
      throw new DataDirectoryException(root + ": not a directory" + CHOOSE_ANOTHER, e);
    } catch (IOException e) {
      throw new DataDirectoryException(
          root + ": cannot create the data directory: " + reason(e) + CHOOSE_ANOTHER, e);
    }
    if (!Files.isWritable(root)) {
      throw new DataDirectoryException(root + ":" + whyNotWritable(root, root));
    }
  }

  private static DirectoryLock lock(Path root) throws DataDirectoryException {
    DirectoryLock lock;
    try {
      lock = DirectoryLock.tryLock(root);
    } catch (IOException e) {
      throw new DataDirectoryException(
          root + ": cannot lock the data directory: " + reason(e) + CHOOSE_ANOTHER, e);
    }
    if (lock == null) {
      throw new DataDirectoryException(
          root
              + ": another member runs on this data directory; check --data-dir, or stop that member");
    }
    return lock;
  }

  private static IdentityFile read(Path root) throws DataDirectoryException {
    try {
      return IdentityFile.read(root);
    } catch (IdentityFile.NewerFormatException e) {
      throw new DataDirectoryException(
          root + ": written by a newer version, " + Exceptions.message(e) + "; start that version",
          e);
    } catch (FileSystemException e) {
      throw new DataDirectoryException(
          root.resolve(IdentityFile.FILE) + ": cannot be read: " + reason(e), e);
    } catch (IOException e) {
      throw new DataDirectoryException(
          root.resolve(IdentityFile.FILE) + ": cannot be read: " + reason(e) + Remedies.LOST_DATA,
          e);
    }
  }

  private static void refuseOtherName(Path root, IdentityFile known, String memberName)
      throws DataDirectoryException {
    if (!known.name().equals(memberName)) {
      throw new DataDirectoryException(
          root
              + ": belongs to member "
              + known.name()
              + ", not to "
              + memberName
              + "; check --name and --data-dir");
    }
  }

  private static void refuseStrayData(Path root) throws DataDirectoryException, IOException {
    if (UnfinishedRestore.isIn(root)) {
      throw new DataDirectoryException(
          root + ": a restore into it was interrupted; run leasectl snapshot restore again");
    }
    if (RestoredFolder.isBeingMoved(root)) {
      throw new DataDirectoryException(
          root + ": its recovery was interrupted; run \"leasectl recover\" again to finish it");
    }
    if (new RaftFolders(root.resolve("raft")).holdAnything() || holdsTables(state(root))) {
      throw new DataDirectoryException(
          root
              + ": holds a member's data but no "
              + IdentityFile.FILE
              + ", so its owner is unknown"
              + Remedies.LOST_DATA);
    }
  }

  /** A newly created state has no table files yet, and belongs to no member. */
  private static boolean holdsTables(Path state) throws IOException {
    if (!Files.isDirectory(state)) {
      return false;
    }
    try (Stream<Path> files = Files.list(state)) {
      return files.anyMatch(file -> file.toString().endsWith(".sst"));
    }
  }

  private static Path state(Path root) {
    return root.resolve("state");
  }

  private static String hex(long value) {
    return String.format(Locale.ROOT, "%016x", value);
  }
}

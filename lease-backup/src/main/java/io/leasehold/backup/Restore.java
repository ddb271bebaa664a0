package io.leasehold.backup;

import io.leasehold.core.state.RestoreMarker;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.start.QuorumLossRecovery;
import io.leasehold.raft.start.RestoredMember;
import io.leasehold.raft.state.RestoreSettings;
import io.leasehold.raft.state.StateCopy;
import io.leasehold.raft.storage.backup.DefaultLockDelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Creates the data directories of a new cluster from a backup. Stateless. */
public final class Restore {
  private static final String SURVIVORS_BACKUP = "recovery.db";

  /** A key may only look like a lock's, so a longer delay is the operator's decision. */
  private static final Duration DEFAULT_DELAY_MAX = Duration.ofHours(1);

  private Restore() {}

  /**
   * Tells an operator how the new cluster begins.
   *
   * @param nextRevision where revisions would continue if the cluster started now
   * @param lockDelay for how long it grants no lock
   */
  public record Result(long nextRevision, Duration lockDelay) {}

  /**
   * Holds the operator's choices.
   *
   * @param bump the least increase of the revision; 0 for the default
   * @param lockDelay null for the default
   */
  public record Options(long bump, @Nullable Duration lockDelay) {}

  /**
   * Creates a member's data directory. All members of the cluster are restored from the same
   * backup, with the same options.
   *
   * @param nowMillis the wall-clock time, in milliseconds since 1970
   * @throws BackupException if the new cluster could be mistaken for the original
   * @throws RaftStartException if the directory cannot be created
   */
  public static Result member(
      BackupReader backup,
      RestoredMember member,
      Options options,
      long nowMillis,
      RandomSource random)
      throws IOException, RaftStartException {
    if (member.clusterIdBySettings() == backup.summary().clusterId()) {
      throw new BackupException(
          "the backup comes from a cluster with the same members and the same token (\""
              + member.token()
              + "\"); restore with a different --initial-cluster-token, and start the members with that token");
    }
    if (options.bump() > RestoreMarker.REVISION_MAX - backup.summary().revision()) {
      throw new BackupException(
          "with --bump-revision %d, fencing tokens would come too close to 2^53, above which JavaScript cannot count; omit it, or give a smaller number"
              .formatted(options.bump()));
    }
    RestoreSettings settings = settings(backup, options);
    member.create(backup, settings, random);
    return result(backup, settings, nowMillis);
  }

  /**
   * Names the state that a restore makes from a backup. Members that differ in it do not connect.
   */
  public static String origin(BackupReader backup, Options options) {
    Duration delay = options.lockDelay();
    return backup.origin(options.bump())
        + (delay == null
            ? " and the default lock delay"
            : " and --lock-delay " + delay.toMillis() + "ms");
  }

  /**
   * Recovers a new cluster from all data of a surviving member. The backup taken for this is kept
   * next to the old data.
   *
   * @param lockDelay null for the default
   * @param nowMillis the wall-clock time, in milliseconds since 1970
   */
  public static Result survivor(
      QuorumLossRecovery survivor,
      @Nullable Duration lockDelay,
      long nowMillis,
      RandomSource random)
      throws IOException, RaftStartException {
    Path file = survivor.dataDirectory().resolve(SURVIVORS_BACKUP);
    try (StateCopy state = survivor.copyState()) {
      BackupWriter writer = new BackupWriter(state, nowMillis);
      BackupFile.write(file, writer::writeTo);
    }
    try (BackupReader backup = BackupReader.open(file, true)) {
      // Not the backup's origin: two survivors that each start a new cluster must never connect.
      String origin = "recovery " + Long.toHexString(random.nextLong()) + " of " + survivor.name();
      RestoreSettings settings = settings(backup, new Options(0, lockDelay));
      survivor.begin(backup, settings, origin, random);
      return result(backup, settings, nowMillis);
    } finally {
      // It has been moved, unless something failed.
      Files.deleteIfExists(file);
    }
  }

  private static RestoreSettings settings(BackupReader backup, Options options) throws IOException {
    Duration delay = options.lockDelay();
    return new RestoreSettings(
        new RestoreMarker(backup.savedMillis(), options.bump()),
        delay == null ? defaultDelay(backup) : delay);
  }

  private static Duration defaultDelay(BackupReader backup) throws IOException {
    DefaultLockDelay delay = DefaultLockDelay.of(backup);
    if (delay.key() != null && delay.duration().compareTo(DEFAULT_DELAY_MAX) > 0) {
      throw new BackupException(
          "the key %s looks like a lock's and has a TTL of %d seconds, so the cluster would grant no lock for that long; give the longest TTL of your locks, such as --lock-delay 60s"
              .formatted(delay.key(), delay.duration().toSeconds()));
    }
    return delay.duration();
  }

  private static Result result(BackupReader backup, RestoreSettings settings, long nowMillis) {
    return new Result(
        settings.marker().revisionAfter(backup.summary().revision(), nowMillis),
        settings.lockDelay());
  }
}

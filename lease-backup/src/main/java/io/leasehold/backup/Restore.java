package io.leasehold.backup;

import io.leasehold.core.state.RestoreMarker;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.start.QuorumLossRecovery;
import io.leasehold.raft.start.RestoredMember;
import io.leasehold.raft.state.StateCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates the data directories of a new cluster from a backup. Stateless. */
public final class Restore {
  private static final String SURVIVORS_BACKUP = "recovery.db";

  private Restore() {}

  /**
   * Creates a member's data directory. All members of the cluster are restored from the same
   * backup.
   *
   * @param bump the revision increase; 0 to derive it from the backup's age
   * @throws BackupException if the new cluster could be mistaken for the original
   * @throws RaftStartException if the directory cannot be created
   */
  public static void member(
      BackupReader backup, RestoredMember member, long bump, RandomSource random)
      throws BackupException, RaftStartException {
    if (member.clusterIdBySettings() == backup.summary().clusterId()) {
      throw new BackupException(
          "the backup comes from a cluster with the same members and the same token (\""
              + member.token()
              + "\"); restore with a different --initial-cluster-token, and start the members with that token");
    }
    member.create(backup, new RestoreMarker(backup.savedMillis(), bump), random);
  }

  /**
   * Estimates the revision at which a cluster that is restored from a backup continues. The real
   * revision may be higher, because the backup ages until the cluster starts.
   *
   * @param bump the revision increase; 0 to derive it from the backup's age
   * @param nowMillis the wall-clock time, in milliseconds since 1970
   */
  public static long nextRevision(BackupReader backup, long bump, long nowMillis) {
    return new RestoreMarker(backup.savedMillis(), bump)
        .revisionAfter(backup.summary().revision(), nowMillis);
  }

  /**
   * Recovers a new cluster from all data of a surviving member. The backup taken for this is kept
   * next to the old data.
   *
   * @param nowMillis the wall-clock time, in milliseconds since 1970
   * @return the revision at which the new cluster would continue if it started now
   */
  public static long survivor(QuorumLossRecovery survivor, long nowMillis, RandomSource random)
      throws IOException, RaftStartException {
    Path file = survivor.dataDirectory().resolve(SURVIVORS_BACKUP);
    try (StateCopy state = survivor.copyState()) {
      BackupWriter writer = new BackupWriter(state, nowMillis);
      BackupFile.write(file, writer::writeTo);
    }
    try (BackupReader backup = BackupReader.open(file, true)) {
      // Not the backup's origin: two survivors that each start a new cluster must never connect.
      String origin = "recovery " + Long.toHexString(random.nextLong()) + " of " + survivor.name();
      survivor.begin(backup, new RestoreMarker(nowMillis, 0), origin, random);
      return nextRevision(backup, 0, nowMillis);
    } finally {
      // It has been moved, unless something failed.
      Files.deleteIfExists(file);
    }
  }
}

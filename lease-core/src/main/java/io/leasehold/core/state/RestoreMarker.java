package io.leasehold.core.state;

/**
 * Marks the replicated state as restored from a backup, so that the revision is bumped before any
 * client is served.
 *
 * <p>Fencing tokens are revisions. The original cluster kept issuing them after the backup, so the
 * restored one begins above all that it can have reached.
 *
 * @param savedMillis when the backup was made, in milliseconds since 1970
 * @param bump by how much the revision rises; 0 to have it computed from the age of the backup
 */
public record RestoreMarker(long savedMillis, long bump) {
  /** More revisions than a cluster creates during clock skew and the writing of a backup. */
  private static final long BUMP_MIN = 1_000_000_000;

  /** More revisions than a cluster makes in a second. */
  private static final long BUMP_PER_SECOND = 100_000;

  public RestoreMarker {
    if (savedMillis < 0 || bump < 0) {
      throw new IllegalArgumentException(
          "a backup of " + savedMillis + " ms, with " + bump + " revisions more");
    }
  }

  /**
   * Returns the revision from which the restored cluster continues.
   *
   * @param savedRevision the one in the backup
   * @param nowMillis the wall-clock time
   */
  public long revisionAfter(long savedRevision, long nowMillis) {
    long ageSeconds = Math.max(0, nowMillis - savedMillis) / 1000 + 1;
    return savedRevision + (bump > 0 ? bump : BUMP_MIN + BUMP_PER_SECOND * ageSeconds);
  }
}

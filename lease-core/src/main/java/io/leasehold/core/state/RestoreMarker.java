package io.leasehold.core.state;

/**
 * Marks the replicated state as restored from a backup, so that the revision is bumped before any
 * client is served.
 *
 * <p>Fencing tokens are revisions. The original cluster kept issuing them after the backup, so the
 * restored one begins above all that it can have reached.
 *
 * @param savedMillis when the backup was made, in milliseconds since 1970
 * @param bump by how much the revision rises at least; 0 to have it computed
 */
public record RestoreMarker(long savedMillis, long bump) {
  /** More revisions than a cluster creates during clock skew and the writing of a backup. */
  private static final long BUMP_MIN = 1_000_000_000;

  /** More revisions than a cluster makes in a second. */
  private static final long BUMP_PER_SECOND = 100_000;

  /** The highest revision to continue from. Tokens stay below 2^53, which JavaScript can count. */
  public static final long REVISION_MAX = 8_000_000_000_000_000L;

  /** A clock that shows a year after 2112 is wrong. */
  private static final long CLOCK_MILLIS_MAX = (1L << 52) / 1000;

  public RestoreMarker {
    if (savedMillis < 0 || bump < 0) {
      throw new IllegalArgumentException(
          "a backup of " + savedMillis + " ms, with " + bump + " revisions more");
    }
  }

  /**
   * Returns the revision from which the restored cluster continues.
   *
   * <p>No cluster creates a million revisions a second, so the clock's microseconds exceed every
   * token, also those that followed an earlier restore. That holds only as long as no restore
   * overtakes the clock, so the large increase is left to a clock that is behind the backup.
   *
   * @param savedRevision the one in the backup
   * @param nowMillis the wall-clock time
   */
  public long revisionAfter(long savedRevision, long nowMillis) {
    long clock = Math.min(nowMillis, CLOCK_MILLIS_MAX) * 1000;
    if (bump > 0) {
      return Math.max(clock, savedRevision + bump);
    }
    long ageSeconds = Math.max(0, Math.min(nowMillis, CLOCK_MILLIS_MAX) - savedMillis) / 1000 + 1;
    long reached = savedRevision + BUMP_PER_SECOND * ageSeconds;
    return nowMillis >= savedMillis && clock > reached ? clock : Math.max(clock, reached + BUMP_MIN);
  }
}

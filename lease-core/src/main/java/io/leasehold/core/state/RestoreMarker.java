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

  /** The start of 2026, from which the clock counts revisions. They have 14 digits until 2057. */
  private static final long EPOCH_MILLIS = 1_767_225_600_000L;

  /** A clock that shows a year after 2100 is wrong. */
  private static final long CLOCK_MILLIS_MAX = 4_102_444_800_000L;

  public RestoreMarker {
    if (savedMillis < 0 || bump < 0) {
      throw new IllegalArgumentException(
          "a backup of " + savedMillis + " ms, with " + bump + " revisions more");
    }
  }

  /**
   * Returns the revision from which the restored cluster continues.
   *
   * <p>The clock counts revisions faster than any cluster creates them, so it exceeds every token,
   * also those that followed an earlier restore. That holds only as long as no restore overtakes
   * the clock, so the large increase is left to a clock that is behind the backup.
   *
   * <p>Microseconds would be too large: lua-cjson, which APISIX uses, rounds numbers to 14 digits,
   * and its watches would then miss events.
   *
   * @param savedRevision the one in the backup
   * @param nowMillis the wall-clock time
   */
  public long revisionAfter(long savedRevision, long nowMillis) {
    long millis = Math.min(nowMillis, CLOCK_MILLIS_MAX);
    long clock = (millis - EPOCH_MILLIS) * (BUMP_PER_SECOND / 1000);
    if (bump > 0) {
      return Math.max(clock, savedRevision + bump);
    }
    long ageSeconds = Math.max(0, millis - savedMillis) / 1000 + 1;
    long reached = savedRevision + BUMP_PER_SECOND * ageSeconds;
    return nowMillis >= savedMillis && clock > reached
        ? clock
        : Math.max(clock, reached + BUMP_MIN);
  }
}

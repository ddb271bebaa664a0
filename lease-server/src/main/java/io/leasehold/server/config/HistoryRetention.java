package io.leasehold.server.config;

/**
 * Defines how much key history compaction retains: a time span, and a minimum number of the newest
 * revisions.
 *
 * @param millis 0 when only revisions count
 * @param revisions 0 when only time counts
 * @param intervalMillis how often history is compacted
 */
public record HistoryRetention(long millis, long revisions, long intervalMillis) {
  private static final long MINUTE_MILLIS = 60_000;
  private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;

  /** etcd's interval for revision-based compaction. */
  private static final long INTERVAL_MILLIS = 5 * MINUTE_MILLIS;

  private static final long STANDARD_REVISIONS = 10_000;

  /** History is compacted by request only. */
  public static final HistoryRetention OFF = new HistoryRetention(0, 0, 0);

  /** Long enough for disconnected clients to resume where they left off. */
  static final HistoryRetention STANDARD =
      new HistoryRetention(HOUR_MILLIS, STANDARD_REVISIONS, INTERVAL_MILLIS);

  /** Retains history for a period. Compacts once per period and at least hourly, as etcd does. */
  static HistoryRetention ofMillis(long millis) {
    return millis == 0 ? OFF : new HistoryRetention(millis, 0, Math.min(millis, HOUR_MILLIS));
  }

  /** Retains this many revisions. */
  static HistoryRetention ofRevisions(long revisions) {
    return revisions == 0 ? OFF : new HistoryRetention(0, revisions, INTERVAL_MILLIS);
  }

  /** Returns the default for revision-based retention when no count is given. */
  static HistoryRetention standardRevisions() {
    return ofRevisions(STANDARD_REVISIONS);
  }

  public boolean isOff() {
    return equals(OFF);
  }
}

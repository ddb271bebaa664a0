package io.leasehold.core.lessor;

/**
 * Holds the lessor's settings for expiry, checkpoints and stall detection.
 *
 * @param electionTimeoutNanos every deadline is postponed by this much at promotion: a renewal may
 *     have been acknowledged up to the moment the former leader fell silent
 * @param checkpointIntervalNanos a lease not renewed for this long has its remaining time recorded;
 *     lease time is recorded at the same interval while there are such leases
 * @param revokeBatchMax leases in one revoke command
 * @param revokesInFlightMax expiry revoke commands in flight; bounds expiry's share of the log
 * @param revokeRatePerSecond leases ended by expiry in a second; 0 means no limit
 * @param checkpointBatchMax leases in one checkpoint command
 * @param checkpointsInFlightMax checkpoint commands in flight
 * @param tickMaxNanos the owner thread calls {@link Lessor#tick} at least this often
 * @param stallThresholdNanos a tick that comes later than planned by more than this counts as a
 *     stall (rule S8)
 * @param stallHoldMaxNanos expiry is held back after a stall for as long as the stall, but no
 *     longer than this
 */
public record LessorConfig(
    long electionTimeoutNanos,
    long checkpointIntervalNanos,
    int revokeBatchMax,
    int revokesInFlightMax,
    long revokeRatePerSecond,
    int checkpointBatchMax,
    int checkpointsInFlightMax,
    long tickMaxNanos,
    long stallThresholdNanos,
    long stallHoldMaxNanos,
    ExpiryMargins margins) {

  /**
   * The longest time between two ticks: a machine may have been suspended during any wait, and a
   * timer that was set before counts only the time for which it ran.
   */
  private static final long TICK_MAX_NANOS = 250_000_000;

  /** Time that disconnected clients need to reconnect, given their retry backoff. */
  private static final long RECONNECT_NANOS = 3_000_000_000L;

  /**
   * Returns the defaults for the given election timeout and checkpoint interval, in nanoseconds.
   */
  public static LessorConfig of(long electionTimeoutNanos, long checkpointIntervalNanos) {
    return new LessorConfig(
        electionTimeoutNanos,
        checkpointIntervalNanos,
        // A command of 1 000 IDs is 8 KiB in the log and about a millisecond to apply: far below a
        // heartbeat.
        1000,
        // Two in flight keep the log busy during an fsync; more would only delay renewals that
        // clear checkpoints.
        4,
        0,
        1000,
        4,
        Math.min(electionTimeoutNanos / 10, TICK_MAX_NANOS),
        electionTimeoutNanos / 4,
        electionTimeoutNanos + RECONNECT_NANOS,
        ExpiryMargins.DEFAULT);
  }

  /**
   * Returns the same settings with other margins, and a limit on the rate of expiry; 0 for none.
   */
  public LessorConfig withExpiry(long perSecond, ExpiryMargins newMargins) {
    return new LessorConfig(
        electionTimeoutNanos,
        checkpointIntervalNanos,
        revokeBatchMax,
        revokesInFlightMax,
        perSecond,
        checkpointBatchMax,
        checkpointsInFlightMax,
        tickMaxNanos,
        stallThresholdNanos,
        stallHoldMaxNanos,
        newMargins);
  }
}

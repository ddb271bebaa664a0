package io.leasehold.raft;

import io.leasehold.core.lessor.ExpiryMargins;

/**
 * Holds the settings of Raft and of the lessor.
 *
 * @param electionTimeoutMillis how long a follower waits for the leader; at least five heartbeats
 * @param snapshotEntries the most entries between two snapshots
 * @param quotaBytes the limit of the state, which the limits of the log follow
 * @param checkpointIntervalMillis the most that a leader change may extend a lease, excluding the
 *     election
 * @param revokeRatePerSecond 0 means no limit
 * @param usesLeaderLease whether a leader may respond for a short time without reconfirming its
 *     leadership
 */
public record EngineSettings(
    int heartbeatMillis,
    int electionTimeoutMillis,
    int snapshotEntries,
    long quotaBytes,
    long checkpointIntervalMillis,
    long revokeRatePerSecond,
    ExpiryMargins expiryMargins,
    boolean usesLeaderLease) {

  /** A few late heartbeats must not cause an election. */
  private static final int HEARTBEATS_PER_ELECTION_MIN = 5;

  /** Throws if no member can run with these values. The reader of settings reports them first. */
  void check() {
    requirePositive("heartbeat interval", heartbeatMillis);
    requirePositive("checkpoint interval", checkpointIntervalMillis);
    requirePositive("snapshot count", snapshotEntries);
    if (revokeRatePerSecond < 0) {
      throw new IllegalArgumentException("revoke rate " + revokeRatePerSecond + " is negative");
    }
    if (electionTimeoutMillis < HEARTBEATS_PER_ELECTION_MIN * heartbeatMillis) {
      throw new IllegalArgumentException(
          "election timeout "
              + electionTimeoutMillis
              + " ms is less than "
              + HEARTBEATS_PER_ELECTION_MIN
              + " heartbeats of "
              + heartbeatMillis
              + " ms");
    }
  }

  private static void requirePositive(String what, long value) {
    if (value <= 0) {
      throw new IllegalArgumentException(what + " must be positive, not " + value);
    }
  }
}

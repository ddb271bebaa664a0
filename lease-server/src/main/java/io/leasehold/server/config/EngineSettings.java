package io.leasehold.server.config;

/**
 * Holds the settings of Raft and of the lessor.
 *
 * @param snapshotEntries entries between two snapshots
 * @param checkpointIntervalMillis the most that a leader change may extend a lease, excluding the
 *     election
 * @param revokeRatePerSecond 0 means no limit
 * @param expiryMarginMillis how long after its TTL a lease expires
 * @param usesLeaderLease whether a leader may respond for a short time without reconfirming its
 *     leadership
 */
public record EngineSettings(
    int heartbeatMillis,
    int electionTimeoutMillis,
    int snapshotEntries,
    long checkpointIntervalMillis,
    long revokeRatePerSecond,
    long expiryMarginMillis,
    boolean usesLeaderLease) {}

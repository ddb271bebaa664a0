package io.leasehold.core.key;

/**
 * Holds the result of etcd's HashKV call: a hash of all uncompacted key versions, which detects
 * members that have diverged.
 *
 * @param hash equal on two members when the other two numbers are
 * @param compactedRevision the last compaction; compacted versions are not in the hash
 * @param revision the newest revision in the hash
 */
public record HistoryHash(int hash, long compactedRevision, long revision) {}

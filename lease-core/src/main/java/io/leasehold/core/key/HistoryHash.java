package io.leasehold.core.key;

/**
 * Holds a hash of all versions of keys that were not compacted.
 *
 * @param hash equal on two members when the other two numbers are
 * @param compactedRevision the last compaction; compacted versions are not in the hash
 * @param revision the newest revision in the hash
 */
public record HistoryHash(int hash, long compactedRevision, long revision) {}

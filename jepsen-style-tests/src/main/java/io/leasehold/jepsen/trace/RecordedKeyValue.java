package io.leasehold.jepsen.trace;

/**
 * Records a key-value as the cluster returned it.
 *
 * @param leaseId the lease it is attached to, 0 for none
 */
public record RecordedKeyValue(
    String key, String value, long createRevision, long modRevision, long version, long leaseId) {}

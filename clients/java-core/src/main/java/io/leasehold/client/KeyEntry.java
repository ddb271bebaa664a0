package io.leasehold.client;

/**
 * Describes a key at one revision.
 *
 * @param createRevision the revision at which the key was created; grows from owner to owner, and
 *     is the fencing token of locks and elections
 * @param modRevision the revision of its last change
 * @param version how often it was written since its creation; 0 for a deletion
 * @param leaseId the lease it is attached to, or 0
 */
public record KeyEntry(
    Bytes key, Bytes value, long createRevision, long modRevision, long version, long leaseId) {}

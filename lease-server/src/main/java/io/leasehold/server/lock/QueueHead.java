package io.leasehold.server.lock;

import io.leasehold.core.key.ByteArray;

/**
 * Describes the first entry of a lock or election queue, which holds the lock or leads.
 *
 * @param key the entry's key; deleted when the entry is lost
 * @param createRevision the fencing token: grows with every holder
 * @param revision a revision at which the key was there and first
 */
public record QueueHead(ByteArray key, long createRevision, long revision) {}

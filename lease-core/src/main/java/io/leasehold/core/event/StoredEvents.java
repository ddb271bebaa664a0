package io.leasehold.core.event;

import io.leasehold.core.key.Bytes;

/**
 * Holds the encoded events of a log entry.
 *
 * @param index of the entry
 * @param record see {@link EventReader}
 */
public record StoredEvents(long index, Bytes record) {}

package io.leasehold.core.event;

import io.leasehold.core.key.ByteArray;

/**
 * Holds the encoded cluster events of one log entry, as read from the state store.
 *
 * @param index of the entry
 * @param record see {@link EventReader}
 */
public record StoredEvents(long index, ByteArray record) {}

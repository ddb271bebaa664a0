package io.leasehold.core.event;

/**
 * Holds a cluster event, such as the end of a lease, with its time and log position.
 *
 * @param timeMillis when its command was proposed, in milliseconds since 1970 by the clock of the
 *     leader of that time
 */
public record TimedEvent(EventPosition position, long timeMillis, ClusterEvent event) {}

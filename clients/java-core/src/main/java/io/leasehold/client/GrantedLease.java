package io.leasehold.client;

import java.time.Duration;

/**
 * Describes a lease as the cluster granted or renewed it.
 *
 * @param id the lease's ID, never 0
 * @param ttl how long it lives after each renewal, as the cluster decided
 * @param validUntilNanos until when the holder may rely on it, on {@link LeaseClock#nanoTime},
 *     which is {@link System#nanoTime} as long as the machine was not suspended: the TTL counted
 *     from before the request was sent, less a margin for clock drift
 */
public record GrantedLease(long id, Duration ttl, long validUntilNanos) {}

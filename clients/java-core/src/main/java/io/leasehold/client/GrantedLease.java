package io.leasehold.client;

import java.time.Duration;

/**
 * Describes a lease as the cluster granted or renewed it.
 *
 * @param id the lease's ID, never 0
 * @param ttl how long it lives after each renewal, as the cluster decided
 * @param validUntilNanos the {@link LeaseClock#nanoTime} until which the holder may rely on the
 *     lease. It is the request's send time plus the TTL, minus a margin for clock drift
 */
public record GrantedLease(long id, Duration ttl, long validUntilNanos) {}

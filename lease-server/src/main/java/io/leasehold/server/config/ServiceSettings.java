package io.leasehold.server.config;

import io.leasehold.core.lease.TtlBounds;

/**
 * Holds the settings of the services for leases, keys, watches and locks.
 *
 * @param transactionOperationsMax operations in one list of a transaction and all that it is nested
 *     in
 * @param watchProgressMillis idle time before a progress notification, for watchers that request
 *     them
 */
public record ServiceSettings(
    int requestBytesMax,
    int transactionOperationsMax,
    TtlBounds ttlBounds,
    long watchProgressMillis) {}

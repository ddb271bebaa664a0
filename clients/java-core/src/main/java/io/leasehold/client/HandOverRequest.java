package io.leasehold.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Asks a holder to finish its current step and release the lock.
 *
 * @param by the requesting user, or the client's address if there is no user
 * @param within the deadline, counted from the request. A holder that misses it loses its lease,
 *     with all locks on that lease
 */
public record HandOverRequest(String reason, String by, Optional<Duration> within) {}

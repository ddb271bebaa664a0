package io.leasehold.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Describes an endpoint's status and health.
 *
 * @param endpoint as configured, without the scheme
 * @param status the member's status; empty if it does not respond
 * @param isHealthy whether it served a linearizable read, which needs a leader and a majority
 * @param took how long that read took to succeed or fail
 * @param problem why it is not healthy; empty if it is
 */
public record EndpointReport(
    String endpoint,
    Optional<MemberStatus> status,
    boolean isHealthy,
    Duration took,
    String problem) {}

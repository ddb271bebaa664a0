package io.leasehold.server.contact;

import io.leasehold.core.command.ClientIdentity;

/**
 * Describes when and by which client a lease was last renewed through one member, for diagnostics.
 *
 * @param millis when it was, since 1970 by that member's clock
 * @param client who sent it
 * @param connection state of the client's connection; for an expired lease, its state at expiry
 * @param member the member that reported it; empty for this one
 */
public record LastRenewal(
    long leaseId,
    long millis,
    ClientIdentity client,
    ClientProber.Finding connection,
    String member) {}

package io.leasehold.client.internal.cluster;

import io.leasehold.client.internal.Scheduler;
import io.leasehold.client.internal.grpc.GrpcKeyValue;
import io.leasehold.client.internal.grpc.GrpcLeases;
import io.leasehold.client.internal.grpc.IncarnationTracker;
import io.leasehold.client.internal.keepalive.KeptLeases;

/**
 * Lists what it takes to keep a lease alive in one cluster, to remove its keys, and to end it.
 *
 * @param sessions end with the client
 * @param holderKeys for records and releases, which go on while a closed client's work stops
 * @param clientName tells the client's own keys from the user's
 */
public record LeaseContext(
    Scheduler scheduler,
    GrpcLeases leases,
    KeptLeases kept,
    RevokedLeases revokedLeases,
    IncarnationTracker incarnations,
    OpenSessions sessions,
    GrpcKeyValue holderKeys,
    String clientName) {}

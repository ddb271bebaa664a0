package io.leasehold.client.internal.cluster;

import io.leasehold.client.internal.Scheduler;
import io.leasehold.client.internal.grpc.GrpcKeyValue;
import io.leasehold.client.internal.grpc.GrpcWatch;
import io.leasehold.client.internal.grpc.IncarnationTracker;
import java.util.concurrent.Executor;

/**
 * Lists what a view needs to read keys, follow their changes, and start over after a failure.
 *
 * @param callbacks runs users' listeners
 */
public record ObservableKeys(
    GrpcKeyValue keys,
    GrpcWatch watches,
    IncarnationTracker incarnations,
    Scheduler scheduler,
    Executor callbacks) {}

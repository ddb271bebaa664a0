package io.leasehold.server.lease;

import io.leasehold.server.auth.Authenticator;
import io.leasehold.server.call.IncarnationInterceptor;
import io.leasehold.server.call.ProgressGuard;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.metrics.CallMetrics;

/**
 * Lists the interceptors whose work {@link KeepAliveFrames} does itself, since it bypasses them.
 */
public record BypassedInterceptors(
    Authenticator callers,
    RequireLeader requireLeader,
    IncarnationInterceptor incarnation,
    ProgressGuard progress,
    CallMetrics calls) {}

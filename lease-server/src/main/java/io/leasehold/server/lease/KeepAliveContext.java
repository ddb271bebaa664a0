package io.leasehold.server.lease;

import io.leasehold.core.time.NanoClock;
import io.leasehold.server.auth.Authenticator;
import io.leasehold.server.auth.RenewalAuthorizer;
import io.leasehold.server.call.HistoryInterceptor;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.ProgressGuard;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.metrics.CallMetrics;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.route.RequestRouter;

/** Holds the dependencies shared by all LeaseKeepAlive streams of a member. */
public record KeepAliveContext(
    RequestRouter router,
    Authenticator callers,
    RenewalAuthorizer authorizer,
    ResponseHeaders headers,
    OpenStreams openStreams,
    RequireLeader requireLeader,
    HistoryInterceptor history,
    ProgressGuard progress,
    LastRenewals lastRenewals,
    NanoClock clock,
    ServerMetrics metrics,
    CallMetrics calls) {}

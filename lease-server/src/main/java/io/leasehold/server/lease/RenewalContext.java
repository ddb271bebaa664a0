package io.leasehold.server.lease;

import io.leasehold.core.time.NanoClock;
import io.leasehold.server.auth.RenewalAuthorizer;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.route.RequestRouter;

/** Lists what all renewal streams of a member share. */
public record RenewalContext(
    RequestRouter router,
    RenewalAuthorizer authorizer,
    ResponseHeaders headers,
    OpenStreams openStreams,
    LastRenewals lastRenewals,
    NanoClock clock,
    ServerMetrics metrics) {}

package io.leasehold.server.lease;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.RenewBatchRequest;
import io.leasehold.api.v1.RenewBatchResponse;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.core.time.NanoClock;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.auth.RenewalAuthorizer;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.route.RequestRouter;

/**
 * Serves {@code leasehold.v1.Renewals}, which renews many leases with one message. Runs on event
 * loops.
 */
public final class RenewalsService extends RenewalsGrpc.RenewalsImplBase {
  private final LastRenewals lastRenewals;
  private final RenewalAuthorizer authorizer;
  private final RequestRouter router;
  private final ResponseHeaders headers;
  private final OpenStreams openStreams;
  private final ServerEventLoops loops;
  private final NanoClock clock;
  private final ServerMetrics metrics;

  public RenewalsService(
      LastRenewals lastRenewals,
      RenewalAuthorizer authorizer,
      RequestRouter router,
      ResponseHeaders headers,
      OpenStreams openStreams,
      ServerEventLoops loops,
      NanoClock clock,
      ServerMetrics metrics) {
    this.lastRenewals = lastRenewals;
    this.authorizer = authorizer;
    this.router = router;
    this.headers = headers;
    this.openStreams = openStreams;
    this.loops = loops;
    this.clock = clock;
    this.metrics = metrics;
  }

  @Override
  public StreamObserver<RenewBatchRequest> renewBatch(StreamObserver<RenewBatchResponse> observer) {
    RenewBatchStream stream =
        new RenewBatchStream(
            (ServerCallStreamObserver<RenewBatchResponse>) observer,
            Caller.current(),
            lastRenewals,
            authorizer,
            router,
            headers,
            openStreams,
            loops.nextTurn(),
            clock,
            metrics);
    stream.open(RequireLeader.isRequired());
    return stream;
  }
}

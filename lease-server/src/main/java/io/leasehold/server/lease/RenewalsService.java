package io.leasehold.server.lease;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.RenewBatchRequest;
import io.leasehold.api.v1.RenewBatchResponse;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.call.ServerEventLoops;

/**
 * Serves {@code leasehold.v1.Renewals}, which renews many leases with one message. Runs on event
 * loops.
 */
public final class RenewalsService extends RenewalsGrpc.RenewalsImplBase {
  private final RenewalContext shared;
  private final ServerEventLoops loops;

  public RenewalsService(RenewalContext shared, ServerEventLoops loops) {
    this.shared = shared;
    this.loops = loops;
  }

  @Override
  public StreamObserver<RenewBatchRequest> renewBatch(StreamObserver<RenewBatchResponse> observer) {
    RenewBatchStream stream =
        new RenewBatchStream(
            shared,
            Caller.current(),
            (ServerCallStreamObserver<RenewBatchResponse>) observer,
            loops.nextTurn());
    stream.open(RequireLeader.isRequired());
    return stream;
  }
}

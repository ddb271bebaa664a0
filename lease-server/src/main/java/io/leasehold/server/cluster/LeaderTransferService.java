package io.leasehold.server.cluster;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.proto.v1.BeginTransferRequest;
import io.leasehold.raft.proto.v1.BeginTransferResponse;
import io.leasehold.raft.proto.v1.LeaderTransferGrpc;

/**
 * Serves the peer call with which another member asks this leader to transfer leadership. Runs on
 * event loops.
 */
public final class LeaderTransferService extends LeaderTransferGrpc.LeaderTransferImplBase {
  private final ReplicatedLog log;

  public LeaderTransferService(ReplicatedLog log) {
    this.log = log;
  }

  @Override
  public void begin(BeginTransferRequest request, StreamObserver<BeginTransferResponse> observer) {
    if (log.leadership().term() == request.getTerm() && log.transferLeadership(request.getTo())) {
      observer.onNext(BeginTransferResponse.getDefaultInstance());
      observer.onCompleted();
    } else {
      // Between members, FAILED_PRECONDITION refuses an identity, and closes the connection.
      observer.onError(
          Status.ABORTED
              .withDescription("this member is not the leader for term " + request.getTerm())
              .asRuntimeException());
    }
  }
}

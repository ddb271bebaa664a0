package io.leasehold.server.cluster;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.leasehold.raft.Replica;
import io.leasehold.raft.proto.v1.BeginTransferRequest;
import io.leasehold.raft.proto.v1.BeginTransferResponse;
import io.leasehold.raft.proto.v1.LeaderTransferGrpc;

/**
 * Serves the peer call with which another member asks this leader to transfer leadership. Runs on
 * event loops.
 */
public final class LeaderTransferService extends LeaderTransferGrpc.LeaderTransferImplBase {
  private final Replica replica;

  public LeaderTransferService(Replica replica) {
    this.replica = replica;
  }

  @Override
  public void begin(BeginTransferRequest request, StreamObserver<BeginTransferResponse> observer) {
    if (replica.leadership().term() == request.getTerm()
        && replica.transferLeadership(request.getTo())) {
      observer.onNext(BeginTransferResponse.getDefaultInstance());
      observer.onCompleted();
    } else {
      observer.onError(
          Status.FAILED_PRECONDITION
              .withDescription("this member is not the leader for term " + request.getTerm())
              .asRuntimeException());
    }
  }
}

package io.leasehold.server.lock;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Description;
import io.leasehold.raft.proto.v1.FindStreamRequest;
import io.leasehold.raft.proto.v1.FindStreamResponse;
import io.leasehold.raft.proto.v1.LockRelayGrpc;
import io.leasehold.raft.proto.v1.RelayRequest;
import io.leasehold.raft.proto.v1.RelayResponse;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.PendingCall;
import io.leasehold.server.lease.HolderInterceptor;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Serves the acquires that another member's {@link LockRelay} sends to the peer port. Any thread;
 * nothing blocks.
 */
public final class LockRelayService extends LockRelayGrpc.LockRelayImplBase {
  private final Executor clientLoops;

  /** Null at first, since the peer port opens before the services for clients exist. */
  private volatile @Nullable LocksService locks;

  /**
   * @param clientLoops the event loops of the client port
   */
  public LockRelayService(Executor clientLoops) {
    this.clientLoops = clientLoops;
  }

  public void start(LocksService service) {
    locks = service;
  }

  @Override
  public void findStream(FindStreamRequest request, StreamObserver<FindStreamResponse> observer) {
    LocksService service = locks;
    if (service == null || !service.hasStream(request.getUser(), request.getStream())) {
      observer.onError(EtcdError.NO_LOCK_STREAM.status().asRuntimeException());
      return;
    }
    observer.onNext(FindStreamResponse.getDefaultInstance());
    observer.onCompleted();
  }

  @Override
  public void relay(RelayRequest request, StreamObserver<RelayResponse> observer) {
    LocksService service = locks;
    if (service == null) {
      observer.onError(EtcdError.NO_LOCK_STREAM.status().asRuntimeException());
      return;
    }
    PendingCall<RelayResponse> call = service.pending(observer);
    // A large batch must not delay the heartbeats on the peer port.
    clientLoops.execute(contextOf(request).wrap(() -> serve(service, request, call)));
  }

  private static Context contextOf(RelayRequest request) {
    Caller caller =
        new Caller(
            new ClientIdentity(request.getUser(), request.getAddress()),
            request.getIsAskedToLogIn(),
            request.getUserId());
    Description holder =
        new Description(request.getHolderName(), new TreeMap<>(request.getHolderLabelsMap()));
    return caller.inContext(HolderInterceptor.contextWith(holder));
  }

  private static void serve(
      LocksService service, RelayRequest request, PendingCall<RelayResponse> call) {
    try {
      if (request.hasAcquire()) {
        service.acquireHere(
            AcquireRequest.parseFrom(request.getAcquire()), call, LockRelayService::response);
      } else {
        service.batchHere(
            LockRequests.parseFrom(request.getBatch()), call, LockRelayService::response);
      }
    } catch (InvalidProtocolBufferException e) {
      call.fail(PendingCall.statusOf(e));
    }
  }

  private static RelayResponse response(Message answer) {
    return RelayResponse.newBuilder().setAnswer(answer.toByteString()).build();
  }
}

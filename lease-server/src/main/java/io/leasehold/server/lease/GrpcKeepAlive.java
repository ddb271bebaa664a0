package io.leasehold.server.lease;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.SerializedWriter;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves a LeaseKeepAlive stream through grpc-java, when it has a deadline, compression or anything
 * else that {@link KeepAliveFrames} does not handle. Allows {@link #WINDOW} in-flight requests;
 * {@link SerializedWriter} serializes responses from several threads.
 */
final class GrpcKeepAlive extends KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
  private final ServerCallStreamObserver<LeaseKeepAliveResponse> call;
  private final SerializedWriter<LeaseKeepAliveResponse> sender;

  /** Answered requests whose flow-control credit has not been returned yet. */
  private final AtomicInteger credits = new AtomicInteger();

  /** The lease that is being renewed, and then its TTL. Confined to the event loop. */
  private final long[] renewal = new long[1];

  private int untilSample = SAMPLE;

  GrpcKeepAlive(
      RenewalContext shared, Caller caller, ServerCallStreamObserver<LeaseKeepAliveResponse> call) {
    super(shared, caller);
    this.call = call;
    this.sender = new SerializedWriter<>(call);
  }

  /** Starts to read. Called while the service method runs. */
  void open(boolean requiresLeader) {
    call.disableAutoRequest();
    call.setOnCancelHandler(this::ended);
    call.setOnCloseHandler(this::ended);
    call.setOnReadyHandler(this::askForMore);
    opened(requiresLeader);
    call.request(WINDOW);
  }

  @Override
  public void onNext(LeaseKeepAliveRequest request) {
    // Filled before renewing, so a client that resumes from this revision cannot miss the lease's
    // end.
    ResponseHeader header = shared.headers().current();
    long leaseId = request.getID();
    renewal[0] = leaseId;
    if (admit(header, renewal, 1) == 0) {
      return;
    }
    boolean isSampled = --untilSample == 0;
    long startNanos = isSampled ? shared.clock().nanoTime() : 0;
    if (shared.router().renewNow(renewer, renewal, 1, renewal) == 1) {
      send(header, leaseId, renewal[0]);
      shared.metrics().renewedNow(1);
      if (isSampled) {
        shared.metrics().renewalAnswered(shared.clock().nanoTime() - startNanos);
      }
    } else {
      renewLater(header, new long[] {leaseId});
    }
    untilSample = isSampled ? SAMPLE : untilSample;
  }

  @Override
  public void onError(Throwable cause) {
    ended();
  }

  @Override
  public void onCompleted() {
    inputEnded();
  }

  @Override
  void answer(ResponseHeader header, long[] leaseIds, int[] positions, long[] ttlMillis) {
    for (int i = 0; i < positions.length; i++) {
      send(header, leaseIds[positions[i]], ttlMillis[i]);
    }
  }

  private void send(ResponseHeader header, long leaseId, long ttlMillis) {
    sender.send(
        LeaseKeepAliveResponse.newBuilder()
            .setHeader(header)
            .setID(leaseId)
            .setTTL(ttlMillis / 1000)
            .build());
    if (credits.incrementAndGet() >= PORTION && call.isReady()) {
      askForMore();
    }
  }

  @Override
  void end(Status status) {
    if (status.isOk()) {
      sender.complete();
    } else {
      sender.fail(status);
    }
  }

  private void askForMore() {
    int count = credits.getAndSet(0);
    if (count > 0) {
      call.request(count);
    }
  }
}

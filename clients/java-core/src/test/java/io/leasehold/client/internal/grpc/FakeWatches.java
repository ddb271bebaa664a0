package io.leasehold.client.internal.grpc;

import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Answers each request for a watcher, and counts them. Refuses watchers, not calls, as members do.
 */
final class FakeWatches extends WatchGrpc.WatchImplBase {
  final AtomicInteger requests = new AtomicInteger();
  private final BooleanSupplier refuses;

  /**
   * @param refuses whether the watchers of a new call lack a user
   */
  FakeWatches(BooleanSupplier refuses) {
    this.refuses = refuses;
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
    boolean isRefused = refuses.getAsBoolean();
    return new StreamObserver<>() {
      @Override
      public void onNext(WatchRequest request) {
        if (!request.hasCreateRequest()
            || request
                .getCreateRequest()
                .getKey()
                .equals(request.getCreateRequest().getRangeEnd())) {
          answers.onNext(WatchResponse.newBuilder().setWatchId(-1).build());
          return;
        }
        requests.incrementAndGet();
        answers.onNext(
            WatchResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(5))
                .setCreated(true)
                .setCanceled(isRefused)
                .setCancelReason(isRefused ? "etcdserver: user name is empty" : "")
                .build());
      }

      @Override
      public void onError(Throwable cause) {
        // The client is gone.
      }

      @Override
      public void onCompleted() {
        answers.onCompleted();
      }
    };
  }
}

package io.leasehold.client.internal.grpc;

import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Answers each request for a watcher, and counts them. Refuses watchers, not calls, as members do.
 */
final class FakeWatches extends WatchGrpc.WatchImplBase {
  final AtomicInteger requests = new AtomicInteger();
  private final Supplier<String> refusal;

  /**
   * @param refusal why the watchers of a new call are refused; empty if they are not
   */
  FakeWatches(Supplier<String> refusal) {
    this.refusal = refusal;
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
    String reason = refusal.get();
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
                .setCanceled(!reason.isEmpty())
                .setCancelReason(reason)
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

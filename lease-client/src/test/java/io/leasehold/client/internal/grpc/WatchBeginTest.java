package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Watcher;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests watches that start at the current revision. */
@Timeout(60)
final class WatchBeginTest {
  private final AtomicInteger begun = new AtomicInteger();

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          begun.incrementAndGet();
          answers.onNext(
              WatchResponse.newBuilder()
                  .setHeader(ResponseHeader.newBuilder().setRevision(5))
                  .setCreated(true)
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

  @Test
  void aMemberHasBegunWhenTheCallReturns() throws Exception {
    Server member =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Watches())
            .build()
            .start();
    try (LeaseClient client = LeaseClient.connect("127.0.0.1:" + member.getPort())) {
      Watcher watcher = client.watches().watch(KeyRange.of(Bytes.of("k")), 0, event -> {});
      assertThat(begun).hasValue(1);
      watcher.close();
    } finally {
      member.shutdownNow();
      assertThat(member.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    }
  }
}

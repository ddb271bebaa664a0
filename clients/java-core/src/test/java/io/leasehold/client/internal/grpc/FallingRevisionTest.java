package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.WatchEvent;
import io.leasehold.client.Watcher;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests watches that resume at a member with a lower revision, where no history has an ID. */
@Timeout(60)
final class FallingRevisionTest {
  private final BlockingQueue<StreamObserver<WatchResponse>> streams = new LinkedBlockingQueue<>();
  private final BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
  private volatile long clusterRevision = 50;
  private Server member;
  private LeaseClient client;

  @BeforeEach
  void watchAndLoseTheStream() throws Exception {
    member =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Watches())
            .addService(new Reads())
            .build()
            .start();
    client = LeaseClient.connect("127.0.0.1:" + member.getPort());
    Watcher unused = client.watches().watch(KeyRange.of(Bytes.of("k")), 51, events::add);
    StreamObserver<WatchResponse> first = streams.take();
    first.onNext(at(50).setCreated(true).build());
    first.onCompleted();
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    assertThat(member.shutdownNow().awaitTermination(10, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aClusterWithALowerRevisionIsANewHistory() throws Exception {
    clusterRevision = 3;
    streams.take().onNext(at(3).setCreated(true).build());
    streams.take().onNext(at(3).setCreated(true).build());

    assertThat(events.take()).isEqualTo(new WatchEvent.Compacted(51, 4));
  }

  @Test
  void laggingMemberIsNotANewHistory() throws Exception {
    StreamObserver<WatchResponse> second = streams.take();
    second.onNext(at(3).setCreated(true).build());
    WatchResponse.Builder change = at(51);
    change
        .addEventsBuilder()
        .getKvBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setModRevision(51);
    second.onNext(change.build());

    assertThat(events.take()).isInstanceOf(WatchEvent.Changed.class);
  }

  private static WatchResponse.Builder at(long revision) {
    return WatchResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(revision));
  }

  private final class Reads extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answers) {
      answers.onNext(RangeResponse.newBuilder().setHeader(at(clusterRevision).getHeader()).build());
      answers.onCompleted();
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
      streams.add(answers);
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}

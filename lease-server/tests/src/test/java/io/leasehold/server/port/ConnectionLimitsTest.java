package io.leasehold.server.port;

import static io.leasehold.server.fake.KeyCalls.rangeRequest;
import static io.leasehold.server.fake.LeaseCalls.grant;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.RawCall;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.WatchClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests per-connection limits, and what closes a connection. */
final class ConnectionLimitsTest {
  /** More than two seconds of what a busy client resets. */
  private static final int CALLS = 2_500;

  @AutoClose private final TestCluster cluster = TestCluster.start("n1");

  @Test
  void aClientThatResetsEachSingleRenewalKeepsItsWatch() throws Exception {
    grant(cluster.leases("n1"), 1, 60);
    ManagedChannel channel = cluster.channel("n1");
    WatchClient watch = WatchClient.open(channel);
    assertThat(watch.created(WatchClient.key("a", 0)).getCreated()).isTrue();
    for (int i = 0; i < CALLS; i++) {
      KeepAliveClient renewal = KeepAliveClient.open(channel);
      assertThat(renewal.renew(1)).isEqualTo(60);
      renewal.abandon();
    }
    assertIsAlive(watch);
  }

  @Test
  void aClientWhoseCallsTimeOutKeepsItsWatch() throws Exception {
    ManagedChannel channel = cluster.channel("n1");
    WatchClient watch = WatchClient.open(channel);
    assertThat(watch.created(WatchClient.key("a", 0)).getCreated()).isTrue();
    cluster.elect(null);
    for (int i = 0; i < CALLS; i++) {
      KVGrpc.newFutureStub(channel).range(rangeRequest("a").build()).cancel(true);
    }
    assertIsAlive(watch);
  }

  @Test
  void aClientMayPingAsOftenAsItLikes() throws Exception {
    try (RawCall call =
        RawCall.open(cluster.server("n1").clientPort(), "/etcdserverpb.Watch/Watch")) {
      for (int i = 0; i < 100; i++) {
        call.awaitRead();
      }
      assertThat(call.goAways()).isZero();
    }
  }

  @Test
  void longHeadersAreReadAndTooLongOnesHarmNoOtherCall() throws Exception {
    ManagedChannel channel = cluster.channel("n1");
    WatchClient watch = WatchClient.open(channel);
    assertThat(watch.created(WatchClient.key("a", 0)).getCreated()).isTrue();
    for (int length : new int[] {30_000, 100_000, 1_000_000}) {

      KeepAliveClient renewal =
          KeepAliveClient.open(
              LeaseGrpc.newStub(channel)
                  .withInterceptors(ClientStream.header("baggage", "x".repeat(length))));
      renewal.halfClose();
      assertThat(renewal.end().isOk()).isEqualTo(length < 128 * 1024);
      assertIsAlive(watch);
    }
  }

  @Test
  void aFloodOfResetsEndsTheConnection() throws Exception {
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), cluster.server("n1").clientPort())) {
      socket
          .getOutputStream()
          .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
      assertThat(callsUntilCut(socket)).isBetween(50_000, 1_000_000);
      // The member serves other clients.
      grant(cluster.leases("n1"), 1, 60);
    }
  }

  /** Opens calls and resets them at once, until the member closes the connection. */
  private static int callsUntilCut(Socket socket) throws Exception {
    DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    Http2Headers headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .authority("localhost")
            .path("/etcdserverpb.KV/Range")
            .set("content-type", "application/grpc")
            .set("te", "trailers");
    for (int calls = 0; calls < 1_000_000; calls += 100) {
      ByteBuf frames = Unpooled.buffer();
      for (int i = 0; i < 100; i++) {
        int stream = 2 * (calls + i) + 1;
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(stream, headers, block);
        frames.writeMedium(block.readableBytes()).writeByte(1).writeByte(4).writeInt(stream);
        frames.writeBytes(block);
        frames.writeMedium(4).writeByte(3).writeByte(0).writeInt(stream).writeInt(8);
      }
      try {
        socket.getOutputStream().write(frames.array(), 0, frames.readableBytes());
      } catch (IOException cut) {
        return calls;
      }
    }
    return Integer.MAX_VALUE;
  }

  private static void assertIsAlive(WatchClient watch) {
    watch.requestProgress();
    assertThat(watch.next().getWatchId()).isEqualTo(-1);
  }
}

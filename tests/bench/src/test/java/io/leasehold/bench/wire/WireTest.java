package io.leasehold.bench.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseStatus;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the minimal gRPC client against gRPC's own server, in process. */
@Timeout(60)
@Tag("tools")
final class WireTest {
  private static final Method GRANT = Method.of("etcdserverpb.Lease/LeaseGrant");
  private static final Method REVOKE = Method.of("etcdserverpb.Lease/LeaseRevoke");
  private static final Method LEASES = Method.of("etcdserverpb.Lease/LeaseLeases");
  private static final Method KEEP_ALIVE = Method.of("etcdserverpb.Lease/LeaseKeepAlive");
  private static final Method TIME_TO_LIVE = Method.of("etcdserverpb.Lease/LeaseTimeToLive");

  /** More than one frame, and more than one read, takes. */
  private static final int MANY = 5_000;

  private final LoadEventLoops loops = new LoadEventLoops(1);
  private final EventLoop loop = loops.all().get(0);
  private Server server;
  private BenchConnection connection;

  @BeforeEach
  void connect() throws Exception {
    server = serve(new Leases(), NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW);
    connection = connectTo(server.getPort());
  }

  private static Server serve(BindableService service, int window) throws IOException {
    return NettyServerBuilder.forAddress(loopback(0))
        .initialFlowControlWindow(window)
        .directExecutor()
        .addService(service)
        .build()
        .start();
  }

  private BenchConnection connectTo(int port) throws Exception {
    return LoadEventLoops.connect(loop, loopback(port), null).get(10, TimeUnit.SECONDS);
  }

  @AfterEach
  void disconnect() {
    connection.close();
    loops.close();
    server.shutdownNow();
  }

  @Test
  void callIsAnswered() throws Exception {
    Received received =
        call(GRANT, LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build().toByteArray());
    LeaseGrantResponse answer = LeaseGrantResponse.parseFrom(received.messages.remove());
    assertThat(answer.getID()).isEqualTo(7);
    assertThat(answer.getTTL()).isEqualTo(60);
    assertThat(received.code).isEqualTo(Status.Code.OK);
  }

  @Test
  void errorCarriesStatusCodeAndMessage() throws Exception {
    Received received =
        call(REVOKE, LeaseRevokeRequest.newBuilder().setID(9).build().toByteArray());
    assertThat(received.code).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(received.text).isEqualTo("no lease 9");
    assertThat(received.messages).isEmpty();
  }

  @Test
  void consecutiveRejectionsAreEachReported() throws Exception {
    for (int i = 1; i <= 3; i++) {
      Received refused =
          call(REVOKE, LeaseRevokeRequest.newBuilder().setID(i).build().toByteArray());
      assertThat(refused.text).isEqualTo("no lease " + i);
      Received granted = call(GRANT, LeaseGrantRequest.newBuilder().setID(i).build().toByteArray());
      assertThat(granted.code).isEqualTo(Status.Code.OK);
    }
  }

  @Test
  void answerOfManyFramesIsPutTogether() throws Exception {
    Received received = call(LEASES, new byte[0]);
    LeaseLeasesResponse answer = LeaseLeasesResponse.parseFrom(received.messages.remove());
    assertThat(answer.getLeasesCount()).isEqualTo(MANY);
    assertThat(answer.getLeases(MANY - 1).getID()).isEqualTo(MANY);
  }

  @Test
  void streamKeepsOrderBeyondThePeersWindow() throws Exception {
    server.shutdownNow();
    connection.close();
    server = serve(new Leases(), 1 << 10);
    connection = connectTo(server.getPort());
    Received received = new Received();
    loop.execute(
        () -> {
          Call call = connection.open(KEEP_ALIVE, received);
          for (int i = 1; i <= MANY; i++) {
            call.send(LeaseKeepAliveRequest.newBuilder().setID(i).build().toByteArray());
          }
          call.end();
          connection.flush();
        });
    received.awaitEnd();
    assertThat(received.code).isEqualTo(Status.Code.OK);
    List<Long> ids = new ArrayList<>();
    for (byte[] message : received.messages) {
      ids.add(LeaseKeepAliveResponse.parseFrom(message).getID());
    }
    assertThat(ids).hasSize(MANY).isSorted();
  }

  @Test
  void lostConnectionEndsItsCalls() throws Exception {
    Received received = new Received();
    unary(TIME_TO_LIVE, new byte[0], received);
    // A server that stops before it has accepted the connection leaves it open.
    Received answered = new Received();
    unary(GRANT, new byte[0], answered);
    answered.awaitEnd();
    server.shutdownNow();
    received.awaitEnd();
    assertThat(received.code).isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  void linkReconnects() throws Exception {
    ReconnectingLink link =
        ReconnectingLink.open(loop, loopback(server.getPort()), null).get(10, TimeUnit.SECONDS);
    int port = server.getPort();
    BenchConnection first = onLoop(link::connection);
    server.shutdownNow().awaitTermination();
    while (onLoop(() -> first.isOpen())) {
      Thread.onSpinWait();
    }
    server = NettyServerBuilder.forAddress(loopback(port)).addService(new Leases()).build().start();
    BenchConnection second = onLoop(link::connection);
    while (second == null) {
      second = onLoop(link::connection);
    }
    assertThat(second).isNotSameAs(first);
    link.close();
  }

  @Test
  void messageOfManyFramesIsUnderstood() throws Exception {
    // An unknown field pads the message.
    UnknownFieldSet padding =
        UnknownFieldSet.newBuilder()
            .addField(
                100,
                UnknownFieldSet.Field.newBuilder()
                    .addLengthDelimited(ByteString.copyFrom(new byte[3 << 14]))
                    .build())
            .build();
    Received received =
        call(
            GRANT,
            LeaseGrantRequest.newBuilder()
                .setTTL(60)
                .setUnknownFields(padding)
                .build()
                .toByteArray());
    assertThat(LeaseGrantResponse.parseFrom(received.messages.remove()).getTTL()).isEqualTo(60);
  }

  @Test
  void messageLargerThanTheInitialWindowIsRefused() {
    assertThatThrownBy(
            () -> onLoop(() -> connection.unary(GRANT, new byte[1 << 16], new Received())))
        .hasRootCauseInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void stubServerPutsFramesTogether() throws Exception {
    StubServer.Answers lengths =
        (path, in, begin, length) -> Integer.toString(length).getBytes(StandardCharsets.US_ASCII);
    try (StubServer stubServer = new StubServer(loops, lengths)) {
      connection.close();
      connection = connectTo(stubServer.port());
      Received received = call(GRANT, new byte[60_000]);
      assertThat(received.messages.remove()).asString().isEqualTo("60000");
    }
  }

  @Test
  void stubServerSpeaksGrpc() throws Exception {
    StubServer.Answers echo = (path, in, begin, length) -> ByteBufUtil.getBytes(in, begin, length);
    try (StubServer stubServer = new StubServer(loops, echo)) {
      var channel =
          NettyChannelBuilder.forAddress("127.0.0.1", stubServer.port()).usePlaintext().build();
      for (int i = 1; i <= 3; i++) {
        // Both messages have the ID in the same field.
        LeaseTimeToLiveRequest question = LeaseTimeToLiveRequest.newBuilder().setID(i).build();
        assertThat(
                LeaseGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .leaseTimeToLive(question)
                    .getUnknownFields()
                    .asMap())
            .containsKey(1);
      }
      channel.shutdownNow();
    }
  }

  /** Makes a unary call and waits for its end. */
  private Received call(Method method, byte[] request) throws InterruptedException {
    Received received = new Received();
    unary(method, request, received);
    received.awaitEnd();
    return received;
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private void unary(Method method, byte[] request, CallListener listener) {
    loop.execute(
        () -> {
          Call unused = connection.unary(method, request, listener);
          connection.flush();
        });
  }

  private <T> @Nullable T onLoop(Callable<T> action) throws Exception {
    return loop.submit(action).get(10, TimeUnit.SECONDS);
  }

  /** Collects the messages and the status of a call. */
  private static final class Received implements CallListener {
    final BlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();
    final CountDownLatch end = new CountDownLatch(1);
    volatile Status.Code code = Status.Code.UNKNOWN;
    volatile String text = "";

    @Override
    public void message(ByteBuf bytes, int begin, int length, long nowNanos) {
      messages.add(ByteBufUtil.getBytes(bytes, begin, length));
    }

    @Override
    public void closed(Status.Code ended, String message, long nowNanos) {
      code = ended;
      text = message;
      end.countDown();
    }

    void awaitEnd() throws InterruptedException {
      assertThat(end.await(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  /** Grants everything, knows no lease to revoke, and never says how long one lives. */
  private static final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> to) {
      to.onNext(
          LeaseGrantResponse.newBuilder().setID(request.getID()).setTTL(request.getTTL()).build());
      to.onCompleted();
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> to) {
      to.onError(
          Status.NOT_FOUND.withDescription("no lease " + request.getID()).asRuntimeException());
    }

    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> to) {
      LeaseLeasesResponse.Builder answer = LeaseLeasesResponse.newBuilder();
      for (int i = 1; i <= MANY; i++) {
        answer.addLeases(LeaseStatus.newBuilder().setID(i));
      }
      to.onNext(answer.build());
      to.onCompleted();
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> to) {
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          to.onNext(LeaseKeepAliveResponse.newBuilder().setID(request.getID()).setTTL(60).build());
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {
          to.onCompleted();
        }
      };
    }

    @Override
    public void leaseTimeToLive(
        LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> to) {}
  }
}

package io.leasehold.server.port;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.net.ConnectionLimit;
import io.leasehold.net.LogThrottle;
import io.leasehold.net.NettyEventLoops;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.fake.RawCall;
import io.leasehold.server.http.HttpExchange;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Pins undocumented behaviour of grpc-java and its Netty that no other test would miss. {@code
 * docs/internals/upgrading-libraries.md} says what relies on it.
 */
final class GrpcContractTest extends KVGrpc.KVImplBase {
  private final ServerEventLoops loops = new ServerEventLoops();
  private final List<Object> seen = new CopyOnWriteArrayList<>();
  private final CompletableFuture<ChannelHandlerContext> context = new CompletableFuture<>();
  private volatile GrpcHttp2ConnectionHandler connection;
  private volatile int consumedBytes = -1;
  private Server server;
  private RawCall call;

  /** Answers with as many bytes as the request's limit. */
  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
    ServerCallStreamObserver<RangeResponse> served =
        (ServerCallStreamObserver<RangeResponse>) observer;
    served.setOnCancelHandler(() -> seen.add("cancelled"));
    served.setOnCloseHandler(() -> seen.add("closed"));
    ByteString value = ByteString.copyFrom(new byte[(int) request.getLimit()]);
    served.onNext(RangeResponse.newBuilder().addKvs(KeyValue.newBuilder().setValue(value)).build());
    served.onCompleted();
  }

  private void intercept(GrpcHttp2ConnectionHandler handler) {
    connection = handler;
    handler
        .decoder()
        .frameListener(
            new Http2FrameListenerDecorator(handler.decoder().frameListener()) {
              @Override
              public int onDataRead(
                  ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean isLast)
                  throws Http2Exception {
                context.complete(ctx);
                consumedBytes = super.onDataRead(ctx, id, data, padding, isLast);
                return consumedBytes;
              }
            });
  }

  @BeforeEach
  void start() throws Exception {
    FrameInterceptingNegotiator negotiator =
        new FrameInterceptingNegotiator(
            this::intercept,
            exchange -> HttpExchange.SKIPS_BODY,
            new TrafficCounter(bytes -> {}, bytes -> {}),
            new LogThrottle(System::nanoTime),
            null);
    server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                negotiator.credentials())
            .channelFactory(
                NettyEventLoops.serverChannels(
                    ConnectionLimit.ofProcess(
                        "test", MemoryPlan.CURRENT.connections(), System::nanoTime)))
            .bossEventLoopGroup(loops.acceptor())
            .workerEventLoopGroup(loops.workers())
            .directExecutor()
            .addService(this)
            .build()
            .start();
    call = RawCall.open(server.getPort(), "/etcdserverpb.KV/Range");
  }

  @AfterEach
  void stop() throws Exception {
    call.close();
    server.shutdownNow();
    loops.close(0, 0);
  }

  /** Sends a request without ending the client's side, and returns its connection's context. */
  private ChannelHandlerContext request(int answerBytes) throws Exception {
    call.data(
        RawCall.message(RangeRequest.newBuilder().setLimit(answerBytes).build().toByteArray()));
    call.awaitRead();
    return context.get();
  }

  @Test
  void cancelHandlerRunsOnlyIfTheResponseHasNotLeft() throws Exception {
    request(2 * RawCall.FIRST_WINDOW);
    call.halfClose();
    await()
        .until(
            () -> {
              call.awaitRead();
              return call.receivedBytes() > 0;
            });
    call.reset();
    call.awaitRead();
    assertThat(seen).containsExactly("cancelled");

    call.close();
    call = RawCall.open(server.getPort(), "/etcdserverpb.KV/Range");
    request(1);
    call.halfClose();
    call.end();
    call.reset();
    call.awaitRead();
    assertThat(seen).containsExactly("cancelled", "closed");
  }

  @Test
  void frameListenerLeavesTheWindowOfADataFrameToItsStream() throws Exception {
    request(1);
    assertThat(consumedBytes).isZero();
  }

  @Test
  void resetThatNoClientSentEndsTheCall() throws Exception {
    ChannelHandlerContext ctx = request(1);
    ctx.executor()
        .submit(
            () -> {
              connection
                  .decoder()
                  .frameListener()
                  .onRstStreamRead(ctx, 1, Http2Error.CANCEL.code());
              return null;
            })
        .get();
    call.halfClose();
    call.awaitRead();
    assertThat(seen).isEmpty();
    assertThat(call.receivedBytes()).isZero();
  }

  @Test
  void shutdownSendsGoAwayThroughTheAcceptorsLoop() throws Exception {
    ChannelHandlerContext ctx = request(1);
    server.shutdown();
    loops.acceptor().submit(() -> {}).get();
    ctx.executor().submit(() -> {}).get();
    call.awaitRead();
    assertThat(call.goAways()).isPositive();
  }

  @Test
  void timerWithoutDelayWaitsForTheNextTurnOfItsLoop() throws Exception {
    Executor loop = request(1).executor();
    loop.execute(
        () -> {
          loops.nextTurn().execute(() -> seen.add("next turn"));
          loop.execute(() -> loop.execute(() -> seen.add("this turn")));
        });
    await().until(() -> seen.size() == 2);
    assertThat(seen).containsExactly("this turn", "next turn");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void connectionsUseEpoll() throws Exception {
    assertThat(request(1).channel()).isInstanceOf(EpollSocketChannel.class);
  }

  @Test
  void silencedLoggersAreNamedAfterClassesThatExist() throws Exception {
    for (Logger logger : ServerTransportLogs.LOGGERS) {
      assertThat(Class.forName(logger.getName()).getDeclaredFields())
          .anyMatch(field -> field.getType() == Logger.class);
    }
  }
}

package io.leasehold.server.port;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.ConnectionLimit;
import io.leasehold.net.LogThrottle;
import io.leasehold.net.NettyEventLoops;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.call.AnswerLimiter;
import io.leasehold.server.call.ExceptionInterceptor;
import io.leasehold.server.call.FramedAnswer;
import io.leasehold.server.call.Http2Call;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.config.ClientPortSettings;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.http.BodyMemory;
import io.leasehold.server.http.HttpService;
import io.leasehold.tls.port.TlsPort;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves clients over gRPC, and over HTTP/1.1. Calls run on the event loop that read them.
 *
 * <p>Owns the event loops it is given. {@link #close} waits for a moment and must not be called on
 * them.
 */
public final class ClientPort implements AutoCloseable {
  /** Time allowed to flush the last responses at shutdown. */
  private static final long ANSWERS_MILLIS = 100;

  /** etcd's allowance on top of the largest request for what gRPC and the envelope add. */
  private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

  /** Allows for long tokens and tracing headers; clients refuse to exceed the advertised limit. */
  private static final int HEADER_BYTES_MAX = 128 * 1024;

  /**
   * Clients may ping as often as they like. A ping costs less than a request, and a connection is
   * closed when 10,000 answers wait for a client that does not read them.
   */
  private static final long PING_INTERVAL_MIN_SECONDS = 0;

  /**
   * grpc-java's own timer would end connections over HTTP/1.1; {@link ProtocolDetector} has one.
   */
  private static final long HANDSHAKE_MILLIS = Long.MAX_VALUE;

  private static final int ACCEPT_BACKLOG = 1024;

  private final Server server;
  private final HealthStatusManager health = new HealthStatusManager();
  private final ServerEventLoops loops;

  /**
   * @param http1 creates the HTTP/1.1 service
   * @param tls begins connections with TLS; null for plain text
   */
  @SuppressWarnings("deprecation") // older grpcurl and friends know only the older reflection
  public ClientPort(
      List<SocketAddress> addresses,
      ServerConfig config,
      Services served,
      Http1 http1,
      @Nullable TlsPort tls,
      ServerEventLoops loops,
      NanoClock clock) {
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("a client port listens somewhere");
    }

    this.loops = loops;
    List<BindableService> services = served.services();
    List<ServerInterceptor> interceptors = served.interceptors();
    ClientPortSettings connections = config.clientPort();
    int messageBytesMax = config.services().requestBytesMax() + MESSAGE_OVERHEAD_BYTES;
    RequestMemory memory =
        new RequestMemory(
            MemoryPlan.CURRENT.incomingBytes(), MemoryPlan.CURRENT.incomingReserveBytes(), clock);
    Map<EventExecutor, StallDetector> stalls = new HashMap<>();
    loops.workers().forEach(loop -> stalls.put(loop, new StallDetector(loop, clock)));
    FrameInterceptingNegotiator negotiator =
        new FrameInterceptingNegotiator(
            connection -> {
              new Http2Call.Filter(connection).install();
              new StaleCallFilter(Objects.requireNonNull(stalls.get(loops.current())), connection)
                  .install();
              new LargeRequestLimiter(memory, messageBytesMax, connection).install();
              served.connected(connection, messageBytesMax);
              new AbandonedCallLimit(clock, connection).install();
            },
            http1.over(
                intercepted(services, interceptors, served.answerLimiter()),
                messageBytesMax,
                memory),
            served.traffic(),
            new LogThrottle(clock::nanoTime),
            tls);
    boolean pings = connections.pingMillis() > 0;
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(addresses.get(0), negotiator.credentials())
            .channelFactory(
                NettyEventLoops.serverChannels(
                    ConnectionLimit.ofProcess(
                        "client port", MemoryPlan.CURRENT.connections(), clock::nanoTime)))
            .bossEventLoopGroup(loops.acceptor())
            .workerEventLoopGroup(loops.workers())
            .withOption(
                io.grpc.netty.shaded.io.netty.channel.ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
            .withChildOption(io.grpc.netty.shaded.io.netty.channel.ChannelOption.TCP_NODELAY, true)
            .directExecutor()
            .maxInboundMessageSize(messageBytesMax)
            .maxInboundMetadataSize(HEADER_BYTES_MAX)
            .maxConcurrentCallsPerConnection(connections.callsMax())
            .permitKeepAliveTime(PING_INTERVAL_MIN_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .keepAliveTime(pings ? connections.pingMillis() : Long.MAX_VALUE, TimeUnit.MILLISECONDS)
            .keepAliveTimeout(pings ? connections.pingTimeoutMillis() : 1, TimeUnit.MILLISECONDS)
            .handshakeTimeout(HANDSHAKE_MILLIS, TimeUnit.MILLISECONDS);
    addresses.stream().skip(1).forEach(builder::addListenAddress);
    services.forEach(builder::addService);
    builder
        .addService(health.getHealthService())
        .addService(ProtoReflectionServiceV1.newInstance())
        .addService(io.grpc.protobuf.services.ProtoReflectionService.newInstance());
    interceptors.forEach(builder::intercept);
    // The last one added is asked first.
    builder.intercept(new ExceptionInterceptor());
    builder.intercept(new FramedAnswer.Interceptor());
    builder.intercept(served.answerLimiter());
    this.server = builder.build();
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.NOT_SERVING);
  }

  /** Returns the services as gRPC calls them: the last interceptor runs first. */
  private static List<ServerServiceDefinition> intercepted(
      List<BindableService> services, List<ServerInterceptor> interceptors, AnswerLimiter limiter) {
    List<ServerInterceptor> all = new ArrayList<>(interceptors);
    all.add(new ExceptionInterceptor());
    all.add(limiter);
    return services.stream().map(service -> ServerInterceptors.intercept(service, all)).toList();
  }

  /** Starts to listen. */
  public void start() throws IOException {
    server.start();
  }

  /** Returns the port of the first address. */
  public int port() {
    return server.getPort();
  }

  /** Sets the status that the health service reports. */
  public void setServing(boolean isServing) {
    health.setStatus(
        HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
        isServing ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  }

  /** Permanently marks this member as not serving. */
  public void stopServing() {
    health.enterTerminalState();
  }

  /**
   * Closes the listeners, and sends GOAWAY on each connection. A client whose stream is ended after
   * this opens the next one at another member.
   */
  public void stopAccepting() {
    if (!server.isShutdown()) {
      server.shutdown();
      // The acceptor's loop begins the shutdown of the connections.
      var unused = loops.acceptor().submit(() -> {}).awaitUninterruptibly(ANSWERS_MILLIS);
    }
  }

  /**
   * Gives in-flight calls {@code graceMillis} to finish, and closes the connections.
   *
   * @param answerRest runs at the end of that time, while connections can still carry responses
   */
  public void close(long graceMillis, Runnable answerRest) {
    stopAccepting();
    try {
      boolean isOver = server.awaitTermination(graceMillis, TimeUnit.MILLISECONDS);
      answerRest.run();
      if (!isOver) {
        // The latest responses need a moment to be flushed.
        server.awaitTermination(ANSWERS_MILLIS, TimeUnit.MILLISECONDS);
      }
      // The loops close their connections. Server.shutdownNow would reset the streams with CANCEL,
      // after which etcd's Go client ends its watches.
      loops.close(Math.min(ANSWERS_MILLIS, graceMillis), graceMillis);
      server.awaitTermination(graceMillis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      loops.close(0, 0);
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    close(0, () -> {});
  }

  /** Provides what the port serves over gRPC, besides health and reflection. */
  public interface Services {
    List<BindableService> services();

    /** Returns the interceptors of all calls; the last runs first. */
    List<ServerInterceptor> interceptors();

    /** Prepares a new HTTP/2 connection before it reads anything. */
    void connected(GrpcHttp2ConnectionHandler connection, int messageBytesMax);

    TrafficCounter traffic();

    AnswerLimiter answerLimiter();
  }

  /** Creates the service for HTTP/1.1 on the port. */
  public interface Http1 {
    /**
     * Returns the service for requests over HTTP/1.1.
     *
     * @param services the gRPC services, with their interceptors
     * @param messageBytesMax the largest message a client may send to them
     * @param memory memory budget for large requests
     */
    HttpService over(
        List<ServerServiceDefinition> services, int messageBytesMax, BodyMemory memory);
  }
}

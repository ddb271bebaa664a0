package io.leasehold.client.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.util.concurrent.FastThreadLocalThread;
import io.leasehold.client.internal.CallbackThreads;
import io.leasehold.client.internal.ClientThreads;
import io.leasehold.net.HostResolver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Implements {@link Network} with one thread of Netty, and the JDK's sockets and TLS. */
final class NettyNetwork implements Network {
  private static final long SHUT_DOWN_MILLIS = 500;

  /** Shorter intervals are refused by etcd. */
  private static final Duration PING_INTERVAL = Duration.ofSeconds(10);

  private static final Duration PING_ANSWER_MAX = Duration.ofSeconds(3);

  /**
   * The first connection loads most classes. It is awaited in steps of the network thread, which
   * last longer while that thread is busy, so a silent member costs little.
   */
  private static final int START_STEPS_MAX = 50;

  private static final long START_STEP_MILLIS = 2;

  private final AtomicBoolean isUsed = new AtomicBoolean();

  /** The requests that await the first connection, in order; null afterwards. Guarded by this. */
  private @Nullable List<Runnable> early = new ArrayList<>();

  /** Resolves names, in place of gRPC's shared threads, which outlive the client. */
  private final CallbackThreads lookups;

  private final EventLoopGroup eventLoop;
  private final @Nullable SSLContext tls;
  private final Duration connectTimeout;

  NettyNetwork(
      String name, ClientThreads threads, @Nullable SSLContext tls, Duration connectTimeout) {
    this.tls = tls;
    this.connectTimeout = connectTimeout;
    ShadedNetty.configure();
    lookups = CallbackThreads.unbounded(name + "-lookup", threads);
    ThreadFactory factory =
        task -> threads.adopt(new FastThreadLocalThread(task, name + "-network"));
    // The end of a group would start Netty's global thread, which outlives the client.
    eventLoop = new SingleThreadIoEventLoop(null, factory, NioIoHandler.newFactory());
  }

  @Override
  @SuppressWarnings("deprecation") // its replacement, the registry, is JVM-wide
  public ManagedChannel connect(
      String address, HostResolver resolver, List<ClientInterceptor> interceptors) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(HostResolver.target(address))
            .nameResolverFactory(resolver)
            .channelType(NioSocketChannel.class)
            .eventLoopGroup(eventLoop)
            .withOption(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                (int) Math.min(Integer.MAX_VALUE, connectTimeout.toMillis()))
            // Callbacks only forward their events.
            .directExecutor()
            .offloadExecutor(lookups)
            .keepAliveTime(PING_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(PING_ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            // This client decides what is repeated.
            .disableRetry();
    return (tls == null ? builder.usePlaintext() : builder.sslContext(new NettyTls(tls).context()))
        .intercept(interceptors)
        .build();
  }

  /** The JDK's TLS for HTTP/2. */
  private record NettyTls(SSLContext tls) {
    JdkSslContext context() {
      return new JdkSslContext(
          tls,
          true,
          null,
          IdentityCipherSuiteFilter.INSTANCE,
          new ApplicationProtocolConfig(
              Protocol.ALPN,
              SelectorFailureBehavior.NO_ADVERTISE,
              SelectedListenerFailureBehavior.ACCEPT,
              "h2"),
          ClientAuth.NONE,
          null,
          false);
    }
  }

  @Override
  public void begin(ManagedChannel channel, Runnable request) {
    // On the caller's thread, Netty would leave thread-local values that keep its class loader.
    if (!postpone(request)) {
      executeOrRun(request);
    }
    if (!isUsed.get() && isUsed.compareAndSet(false, true)) {
      planStartStep(channel, START_STEPS_MAX);
    }
  }

  private synchronized boolean postpone(Runnable request) {
    return early != null && early.add(request);
  }

  private synchronized void endStart() {
    List<Runnable> requests = early;
    early = null;
    if (requests != null) {
      requests.forEach(this::executeOrRun);
    }
  }

  private void executeOrRun(Runnable task) {
    try {
      eventLoop.execute(task);
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  private void planStartStep(ManagedChannel channel, int stepsLeft) {
    Runnable step =
        () -> {
          ConnectivityState state = channel.getState(true);
          if (stepsLeft > 0
              && (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING)) {
            planStartStep(channel, stepsLeft - 1);
          } else {
            endStart();
          }
        };
    try {
      var unused = eventLoop.schedule(step, START_STEP_MILLIS, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      endStart();
    }
  }

  @Override
  public CallOptions within(long nanos) {
    return CallOptions.DEFAULT.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void execute(Runnable task) {
    eventLoop.execute(task);
  }

  @Override
  public void close() {
    endStart();
    lookups.close();
    var unused = eventLoop.shutdownGracefully(0, SHUT_DOWN_MILLIS, TimeUnit.MILLISECONDS);
  }
}

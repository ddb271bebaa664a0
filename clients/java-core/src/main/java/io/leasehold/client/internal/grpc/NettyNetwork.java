package io.leasehold.client.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.leasehold.net.HostResolver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Implements {@link Network} with one thread of Netty, and the JDK's sockets and TLS. */
final class NettyNetwork implements Network {
  private static final long SHUT_DOWN_MILLIS = 500;

  /** Shorter intervals are refused by etcd. */
  private static final Duration PING_INTERVAL = Duration.ofSeconds(10);

  private static final Duration PING_ANSWER_MAX = Duration.ofSeconds(3);

  private final EventLoopGroup eventLoop;
  private final @Nullable SSLContext tls;
  private final Duration connectTimeout;

  NettyNetwork(String threadName, @Nullable SSLContext tls, Duration connectTimeout) {
    this.tls = tls;
    this.connectTimeout = connectTimeout;
    if (NettyNetwork.class.getPackageName().contains(".shaded.")) {
      // lease-client has no native code, and a property of its own. Elsewhere this name is that of
      // the application's Netty.
      System.setProperty("io.grpc.netty.shaded.io.netty.transport.noNative", "true");
    }
    eventLoop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory(threadName, true), NioIoHandler.newFactory());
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
  public CallOptions within(long nanos) {
    return CallOptions.DEFAULT.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void execute(Runnable task) {
    eventLoop.execute(task);
  }

  @Override
  public void close() {
    var unused = eventLoop.shutdownGracefully(0, SHUT_DOWN_MILLIS, TimeUnit.MILLISECONDS);
  }
}

package io.leasehold.raft.net;

import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.leasehold.net.HostResolver;
import io.leasehold.net.NettyEventLoops;
import io.leasehold.net.PeerAddress;
import io.leasehold.tls.port.PeerTls;
import java.util.concurrent.TimeUnit;

/** Opens gRPC channels to peer ports with common settings. */
public final class PeerChannel {
  private static final int CONNECT_TIMEOUT_MILLIS = 1000;
  private static final int MESSAGE_BYTES_MAX = 64 << 20;
  private static final int KEEP_ALIVE_SECONDS = 10;
  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;

  private PeerChannel() {}

  /** Opens a channel on loops that it shares with every other channel of this JVM. */
  public static ManagedChannel open(PeerAddress address, ClientInterceptor identity, PeerTls tls) {
    return builder(address, identity, tls).build();
  }

  /** Opens a channel on the loops of a {@link NettyEventLoops#group}. */
  public static ManagedChannel open(
      PeerAddress address, ClientInterceptor identity, PeerTls tls, EventLoopGroup loops) {
    return builder(address, identity, tls)
        .eventLoopGroup(loops)
        .channelType(NettyEventLoops.clientChannel())
        .build();
  }

  @SuppressWarnings("deprecation") // its replacement, the registry, is JVM-wide
  private static NettyChannelBuilder builder(
      PeerAddress address, ClientInterceptor identity, PeerTls tls) {
    return NettyChannelBuilder.forTarget(
            HostResolver.target(address.toString()), tls.toward(address))
        .nameResolverFactory(new HostResolver())
        .directExecutor()
        .intercept(identity)
        .withOption(ChannelOption.TCP_NODELAY, true)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .keepAliveWithoutCalls(true)
        .maxInboundMessageSize(MESSAGE_BYTES_MAX);
  }

  /** Returns whether a channel failed to connect; starts connecting an unused one. */
  public static boolean hasFailed(ManagedChannel channel) {
    return channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE;
  }

  /** Reconnects a failed channel now, skipping gRPC's backoff. */
  public static void skipBackoff(ManagedChannel channel) {
    if (hasFailed(channel)) {
      channel.resetConnectBackoff();
    }
  }
}

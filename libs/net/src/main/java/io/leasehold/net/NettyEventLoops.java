package io.leasehold.net;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;

/** Creates Netty event loops and channels, with epoll where the system has it. Any thread. */
public final class NettyEventLoops {
  private static final boolean IS_EPOLL = Epoll.isAvailable();

  private NettyEventLoops() {}

  /**
   * Returns a new event loop group, which the caller shuts down.
   *
   * @param name the name of its daemon threads
   * @param threads the thread count; 0 for two per processor
   */
  @SuppressWarnings("deprecation") // gRPC's shaded Netty mixes 4.1 and 4.2 conventions
  public static EventLoopGroup group(String name, int threads) {
    DefaultThreadFactory threadFactory = new DefaultThreadFactory(name, true);
    return IS_EPOLL
        ? new EpollEventLoopGroup(threads, threadFactory)
        : new NioEventLoopGroup(threads, threadFactory);
  }

  /**
   * Returns a factory of server channels for these loops that accept connections up to the limit.
   */
  public static ChannelFactory<ServerChannel> serverChannels(ConnectionLimit limit) {
    return () -> {
      ServerChannel channel =
          IS_EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
      channel.pipeline().addLast(limit);
      return channel;
    };
  }

  /** Returns the client channel type for these loops. */
  public static Class<? extends Channel> clientChannel() {
    return IS_EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
  }
}

package io.leasehold.server.process;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.leasehold.net.NettyEventLoops;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies systemd that the member is ready. etcd's units have {@code Type=notify}, and systemd
 * kills a service of that type that stays silent.
 */
public final class SystemdNotifier {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);

  private SystemdNotifier() {}

  /**
   * Sends the notification, and blocks until it is sent.
   *
   * @param socket the variable NOTIFY_SOCKET: a path, or an abstract name after @. Null if no
   *     notification is expected
   */
  public static void ready(@Nullable String socket) {
    if (socket == null || socket.isEmpty()) {
      return;
    }
    Throwable failure = Epoll.isAvailable() ? send(socket) : Epoll.unavailabilityCause();
    if (failure != null) {
      LOG.warn(
          "cannot notify systemd at {}: {}; use Type=exec in the unit", socket, failure.toString());
    }
  }

  /** The JDK has no datagram sockets in the Unix domain. Returns the failure, if any. */
  private static @Nullable Throwable send(String socket) {
    EventLoopGroup loop = NettyEventLoops.group("systemd", 1);
    try {
      ChannelFuture connected =
          new Bootstrap()
              .group(loop)
              .channel(EpollDomainDatagramChannel.class)
              .handler(new ChannelInboundHandlerAdapter())
              .connect(new DomainSocketAddress(socket.replaceFirst("^@", "\0")))
              .awaitUninterruptibly();
      if (!connected.isSuccess()) {
        return connected.cause();
      }
      Channel channel = connected.channel();
      return channel
          .writeAndFlush(Unpooled.copiedBuffer("READY=1", StandardCharsets.US_ASCII))
          .awaitUninterruptibly()
          .cause();
    } finally {
      var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }
}

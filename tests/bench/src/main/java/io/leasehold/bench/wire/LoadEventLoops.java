package io.leasehold.bench.wire;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.ServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Provides the generator's event loops, using native epoll where available. Thread-safe. */
public final class LoadEventLoops implements AutoCloseable {
  private static final int CONNECT_MILLIS_MAX = 2_000;
  private static final int CLOSE_SECONDS_MAX = 5;

  private final MultiThreadIoEventLoopGroup group;
  private final List<EventLoop> loops = new ArrayList<>();

  public LoadEventLoops(int count) {
    group =
        new MultiThreadIoEventLoopGroup(
            count, Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    for (int i = 0; i < count; i++) {
      loops.add(group.next());
    }
  }

  public List<EventLoop> all() {
    return loops;
  }

  MultiThreadIoEventLoopGroup group() {
    return group;
  }

  static Class<? extends SocketChannel> socketType() {
    return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  static Class<? extends ServerSocketChannel> serverSocketType() {
    return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /**
   * Opens a connection whose calls are made on a loop; the future completes there.
   *
   * @param tls null for plain text
   */
  public static CompletableFuture<BenchConnection> connect(
      EventLoop loop, InetSocketAddress to, @Nullable SslContext tls) {
    BenchConnection connection = new BenchConnection(tls != null);
    return open(loop, to, tls, connection).thenApply(channel -> connection);
  }

  /**
   * Opens a connection with the given handlers, the one nearest to the network first; the future
   * completes on the loop.
   *
   * @param tls null for plain text
   */
  static CompletableFuture<Channel> open(
      EventLoop loop, InetSocketAddress to, @Nullable SslContext tls, ChannelHandler... handlers) {
    CompletableFuture<Channel> result = new CompletableFuture<>();
    SslHandler secured =
        tls == null
            ? null
            : tls.newHandler(ByteBufAllocator.DEFAULT, to.getHostString(), to.getPort());
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channel(socketType())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
            .handler(new Handlers(secured, handlers))
            .connect(to);
    ChannelFuture unused =
        connecting.addListener(
            done -> {
              if (done.isSuccess() && secured != null) {
                var unusedToo =
                    secured
                        .handshakeFuture()
                        .addListener(shaken -> complete(result, connecting.channel(), shaken));
              } else {
                complete(result, connecting.channel(), done);
              }
            });
    return result;
  }

  private static void complete(CompletableFuture<Channel> result, Channel channel, Future<?> done) {
    if (done.isSuccess()) {
      result.complete(channel);
    } else {
      result.completeExceptionally(done.cause());
    }
  }

  /** Puts the handlers of a connection in their order, behind the one for TLS. */
  private static final class Handlers extends ChannelInitializer<Channel> {
    private final @Nullable SslHandler tls;
    private final ChannelHandler[] inOrder;

    Handlers(@Nullable SslHandler tls, ChannelHandler... inOrder) {
      this.tls = tls;
      this.inOrder = inOrder;
    }

    @Override
    protected void initChannel(Channel channel) {
      if (tls != null) {
        channel.pipeline().addLast(tls);
      }
      channel.pipeline().addLast(inOrder);
    }
  }

  @Override
  public void close() {
    boolean unused =
        group
            .shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
            .awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
  }
}

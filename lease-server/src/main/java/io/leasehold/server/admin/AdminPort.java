package io.leasehold.server.admin;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.group.ChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.ConnectionLimit;
import io.leasehold.net.NettyEventLoops;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.http.HttpConnection;
import io.leasehold.server.http.HttpService;
import io.leasehold.server.http.PageService;
import io.leasehold.server.http.Pages;
import io.leasehold.tls.port.TlsPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Listens on the metrics port, and serves metrics and health checks over HTTP/1.1 on an event loop
 * of its own.
 */
public final class AdminPort implements AutoCloseable {
  private final HttpService pages;
  private final @Nullable TlsPort tls;
  private final NanoClock clock;
  private final boolean isForProbesOnly;
  private final EventLoopGroup loop = NettyEventLoops.group("admin", 1);
  private final ChannelGroup connections = new DefaultChannelGroup(loop.next(), true);
  private final List<Channel> listening = new ArrayList<>();

  /**
   * @param tls begins connections with TLS; null for plain text
   */
  public AdminPort(Pages pages, @Nullable TlsPort tls, NanoClock clock) {
    this(pages, tls, clock, false);
  }

  /** Returns a port that answers health probes in place of the client port, until that opens. */
  public static AdminPort forProbes(StartupPages pages, @Nullable TlsPort tls, NanoClock clock) {
    return new AdminPort(pages, tls, clock, true);
  }

  private AdminPort(Pages pages, @Nullable TlsPort tls, NanoClock clock, boolean isForProbesOnly) {
    this.isForProbesOnly = isForProbesOnly;
    this.clock = clock;
    this.tls = tls;
    this.pages = new PageService(pages);
  }

  /** Starts to listen on each of the addresses. */
  public void start(List<SocketAddress> addresses) throws IOException {
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(loop)
            .channelFactory(
                NettyEventLoops.serverChannels(
                    ConnectionLimit.ofProcess(
                        "metrics port", MemoryPlan.CURRENT.connections(), clock::nanoTime)))
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    connections.add(channel);
                    HttpConnection.handlers(pages).forEach(channel.pipeline()::addLast);
                    if (isForProbesOnly) {
                      ChannelPipeline pipeline = channel.pipeline();
                      pipeline.addBefore(pipeline.lastContext().name(), null, new ProbesOnly());
                    }
                    if (tls != null) {
                      tls.secure(channel.pipeline());
                    }
                  }
                });
    for (SocketAddress address : addresses) {
      ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
      if (!bound.isSuccess()) {
        throw new IOException(Exceptions.message(bound.cause()), bound.cause());
      }
      listening.add(bound.channel());
    }
  }

  /** Returns the port of the first address, or -1 when there is none. */
  public int port() {
    return listening.isEmpty()
        ? -1
        : ((InetSocketAddress) listening.get(0).localAddress()).getPort();
  }

  @Override
  public void close() {
    for (Channel channel : listening) {
      var unused = channel.close().awaitUninterruptibly();
    }
    var unused = connections.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
    // Another port may take the addresses next, and only the loop releases them.
    var unusedLoop =
        loop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS)
            .awaitUninterruptibly(1, TimeUnit.SECONDS);
  }
}

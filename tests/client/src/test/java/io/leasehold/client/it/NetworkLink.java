package io.leasehold.client.it;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.Buffer;
import io.grpc.netty.shaded.io.netty.channel.unix.RawUnixChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Connects a client to one member through a link that can drop all packets unacknowledged. A relay
 * that only stops reading is not enough, because its kernel keeps acknowledging packets. Linux
 * only.
 */
final class NetworkLink implements AutoCloseable {
  /** Linux's {@code SOL_SOCKET} and {@code SO_ATTACH_FILTER}, with the size of its argument. */
  private static final RawUnixChannelOption ATTACH_FILTER =
      new RawUnixChannelOption("SO_ATTACH_FILTER", 1, 26, 16);

  /** {@code BPF_RET | BPF_K}: accepts so many bytes of a packet, of which there are none here. */
  private static final short RETURN = 0x06;

  private final EventLoopGroup group =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
  private final List<Channel> channels = new CopyOnWriteArrayList<>();
  private final List<Channel> toMember = new CopyOnWriteArrayList<>();
  private final ByteBuffer instruction =
      ByteBuffer.allocateDirect(8).order(ByteOrder.nativeOrder()).putShort(0, RETURN);
  private final Channel server;

  /** Begins to pass on what comes for the member at a port of this machine. */
  NetworkLink(int memberPort) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    server =
        new ServerBootstrap()
            .group(group)
            .channel(EpollServerSocketChannel.class)
            .childOption(ChannelOption.AUTO_READ, false)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel client) {
                    join(client, new InetSocketAddress(loopback, memberPort));
                  }
                })
            .bind(loopback, 0)
            .syncUninterruptibly()
            .channel();
    channels.add(server);
  }

  private void join(Channel client, InetSocketAddress address) {
    ChannelFuture connected =
        new Bootstrap()
            .group(client.eventLoop())
            .channel(EpollSocketChannel.class)
            .handler(new Relay(client))
            .connect(address);
    Channel member = connected.channel();
    channels.add(client);
    channels.add(member);
    toMember.add(member);
    client.pipeline().addLast(new Relay(member));
    var unused =
        connected.addListener(
            (ChannelFutureListener)
                done -> {
                  if (done.isSuccess()) {
                    var unusedConfig = client.config().setAutoRead(true);
                  } else {
                    var unusedEnd = client.close();
                  }
                });
  }

  /** Passes on what comes from one side. */
  private static final class Relay extends ChannelInboundHandlerAdapter {
    private final Channel other;

    Relay(Channel other) {
      this.other = other;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
      var unused = other.writeAndFlush(bytes);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      var unused = other.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      var unused = ctx.close();
    }
  }

  String endpoint() {
    return "127.0.0.1:" + ((InetSocketAddress) server.localAddress()).getPort();
  }

  /** Passes on requests, but no more answers on the connections that exist. */
  void dropAnswers() {
    for (Channel member : toMember) {
      member
          .pipeline()
          .addFirst(
              new SimpleChannelInboundHandler<Object>() {
                @Override
                protected void channelRead0(ChannelHandlerContext ctx, Object dropped) {}
              });
    }
  }

  /** Closes the connections that exist. */
  void disconnect() {
    toMember.forEach(
        member -> {
          var unused = member.close().syncUninterruptibly();
        });
  }

  /** From now on nothing comes through, in either direction, nor on new connections. */
  void cut() {
    ByteBuffer program =
        ByteBuffer.allocateDirect(16)
            .order(ByteOrder.nativeOrder())
            .putShort(0, (short) 1)
            .putLong(8, Buffer.memoryAddress(instruction));
    for (Channel channel : channels) {
      if (channel.isActive() && !channel.config().setOption(ATTACH_FILTER, program.duplicate())) {
        throw new AssertionError("the system filters no packets");
      }
    }
  }

  @Override
  public void close() {
    var unused = group.shutdownGracefully().syncUninterruptibly();
  }
}

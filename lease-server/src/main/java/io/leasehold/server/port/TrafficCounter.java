package io.leasehold.server.port;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import java.util.function.IntConsumer;

/** Counts the bytes that pass through connections, without those of TLS. Any event loop. */
@ChannelHandler.Sharable
public final class TrafficCounter extends ChannelDuplexHandler {
  private final IntConsumer received;
  private final IntConsumer sent;

  public TrafficCounter(IntConsumer received, IntConsumer sent) {
    this.received = received;
    this.sent = sent;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf bytes) {
      received.accept(bytes.readableBytes());
    }
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf bytes) {
      sent.accept(bytes.readableBytes());
    }
    var unused = context.write(message, promise);
  }
}

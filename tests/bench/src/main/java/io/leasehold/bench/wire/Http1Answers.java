package io.leasehold.bench.wire;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;

/**
 * Serves the stub server's HTTP/1.1 requests with immediate responses, so that the load generator's
 * own maximum throughput can be measured. Confined to the event loop.
 */
final class Http1Answers extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final int REQUEST_BYTES_MAX = 1 << 20;

  private final StubServer.Answers answers;

  private Http1Answers(StubServer.Answers answers) {
    this.answers = answers;
  }

  /** Adds all handlers that a connection needs. */
  static void addTo(ChannelPipeline pipeline, StubServer.Answers answers) {
    pipeline.addLast(
        new HttpServerCodec(),
        new HttpObjectAggregator(REQUEST_BYTES_MAX),
        new Http1Answers(answers));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
    ByteBuf content = request.content();
    byte[] answer =
        answers.answer(request.uri(), content, content.readerIndex(), content.readableBytes());
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.OK, Unpooled.wrappedBuffer(answer));
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, answer.length);
    ChannelFuture unused = ctx.writeAndFlush(response);
  }
}

package io.leasehold.tls.port;

import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.leasehold.tls.port.HandshakeLimiter.Turn;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether a new connection speaks TLS, and starts the handshake when the limit permits.
 * Confined to the connection's event loop.
 */
final class InboundTlsHandler extends ChannelInboundHandlerAdapter {
  /**
   * How long a client may take to send its first bytes and, under load, wait for a handshake
   * permit.
   */
  private static final long START_SECONDS = 10;

  private static final long HANDSHAKE_SECONDS = 10;

  /** A slow client holds its permit at most this long, then continues without it. */
  private static final long TURN_SECONDS = 1;

  private static final int TLS_HANDSHAKE = 0x16;

  private static final String ADVICE = "this port speaks TLS: use https://\n";
  private static final byte[] PLAIN_TEXT_REFUSAL =
      ("HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n" + ADVICE)
          .getBytes(StandardCharsets.US_ASCII);

  private final TlsPort port;
  private final @Nullable ChannelHandler next;

  /** What the client sent before its turn came. */
  private final List<Object> held = new ArrayList<>();

  private @Nullable ProtocolNegotiationEvent start;
  private @Nullable Future<?> limit;
  private boolean isWaiting;
  private boolean isRefused;

  /**
   * @param next added after this handler; null if the connection's handlers are already installed
   */
  InboundTlsHandler(TlsPort port, @Nullable ChannelHandler next) {
    this.port = port;
    this.next = next;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    if (next != null) {
      ctx.pipeline().addAfter(ctx.name(), null, next);
    }
    if (port.isPlainText(ctx.channel())) {
      ctx.pipeline().remove(this);
    } else {
      limit = ctx.executor().schedule(() -> end(ctx), START_SECONDS, TimeUnit.SECONDS);
    }
  }

  private static void end(ChannelHandlerContext ctx) {
    var unused = ctx.close();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (limit != null) {
      limit.cancel(false);
    }
    held.forEach(ReferenceCountUtil::release);
    held.clear();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
    if (event instanceof ProtocolNegotiationEvent begun) {
      start = begun;
    } else {
      super.userEventTriggered(ctx, event);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (isRefused) {
      ReferenceCountUtil.release(message);
    } else if (isWaiting) {
      held.add(message);
    } else if (message instanceof ByteBuf bytes && bytes.isReadable()) {
      begin(ctx, bytes);
    } else {
      ReferenceCountUtil.release(message);
    }
  }

  private void begin(ChannelHandlerContext ctx, ByteBuf bytes) {
    if (bytes.getUnsignedByte(bytes.readerIndex()) == TLS_HANDSHAKE) {
      held.add(bytes);
      takeTurn(ctx);
    } else if (port.takesPlainText()) {
      port.log().inPlainText(ctx.channel());
      if (start != null) {
        ctx.fireUserEventTriggered(start);
      }
      ctx.fireChannelRead(bytes);
      ctx.pipeline().remove(this);
    } else {
      refusePlainText(ctx, bytes);
    }
  }

  private void takeTurn(ChannelHandlerContext ctx) {
    Turn turn = port.turns().take(() -> ctx.executor().execute(() -> turnCame(ctx)));
    switch (turn) {
      case NOW -> handshake(ctx);
      case LATER -> {
        isWaiting = true;
        ctx.channel().config().setAutoRead(false);
      }
      case NEVER -> {
        isRefused = true;
        port.log().crowded(ctx.channel());
        end(ctx);
      }
    }
  }

  private void turnCame(ChannelHandlerContext ctx) {
    if (ctx.isRemoved()) {
      port.turns().release();
      return;
    }
    handshake(ctx);
    ctx.channel().config().setAutoRead(true);
  }

  private void handshake(ChannelHandlerContext ctx) {
    SslHandler tls = port.newServerHandler(ctx.alloc());
    tls.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    HandshakeCompletionHandler end =
        new HandshakeCompletionHandler(port.connections(), new Handshake(ctx), start);
    ctx.pipeline().addAfter(ctx.name(), null, end);
    ctx.pipeline().addAfter(ctx.name(), null, tls);
    List<Object> read = List.copyOf(held);
    held.clear();
    read.forEach(ctx::fireChannelRead);
    ctx.fireChannelReadComplete();
    ctx.pipeline().remove(this);
  }

  /** Sends an HTTP/1.1 client a readable error; disconnects any other client. */
  private void refusePlainText(ChannelHandlerContext ctx, ByteBuf bytes) {
    isRefused = true;
    port.log().plainTextRefused(ctx.channel());
    boolean isHttp2 =
        bytes.readableBytes() >= 3
            && bytes.toString(bytes.readerIndex(), 3, StandardCharsets.US_ASCII).equals("PRI");
    bytes.release();
    if (isHttp2) {
      end(ctx);
    } else {
      var unused =
          ctx.writeAndFlush(Unpooled.wrappedBuffer(PLAIN_TEXT_REFUSAL))
              .addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    // The client is gone.
    end(ctx);
  }

  /**
   * Releases the permit once, at the latest after a timeout, and reports the outcome to the
   * handshake log.
   */
  private final class Handshake implements HandshakeCompletionHandler.Outcome {
    private final Future<?> turnEnd;
    private boolean isGivenBack;

    Handshake(ChannelHandlerContext ctx) {
      this.turnEnd = ctx.executor().schedule(this::release, TURN_SECONDS, TimeUnit.SECONDS);
    }

    private void release() {
      if (!isGivenBack) {
        isGivenBack = true;
        port.turns().release();
      }
    }

    @Override
    public void succeeded(ChannelHandlerContext ctx) {
      port.log().succeeded();
    }

    @Override
    public void failed(ChannelHandlerContext ctx, Throwable cause) {
      port.log().failed(ctx.channel(), cause);
    }

    @Override
    public void over() {
      turnEnd.cancel(false);
      release();
    }
  }
}

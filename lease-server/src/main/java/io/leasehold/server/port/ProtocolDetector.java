package io.leasehold.server.port;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelException;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollChannelOption;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.leasehold.net.LogThrottle;
import io.leasehold.server.http.HttpConnection;
import io.leasehold.server.http.HttpService;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the protocol of a new connection from its first bytes: gRPC, HTTP/1.1, or TLS, which is
 * refused.
 *
 * <p>It does the same for what a TLS handler before it has decrypted: a client speaks the protocol
 * that was negotiated, and one without ALPN is recognised like one without TLS. The client's
 * handshake details are attached to the connection.
 *
 * <p>Confined to the connection's event loop.
 */
final class ProtocolDetector extends ByteToMessageDecoder {
  private static final Logger LOG = LoggerFactory.getLogger(ProtocolDetector.class);

  /** Timeout for a new connection that sends nothing. */
  private static final long SILENCE_SECONDS = 10;

  /** The first three letters distinguish HTTP/2 ("PRI") from each method of HTTP/1.1. */
  private static final int BYTES_NEEDED = 3;

  /**
   * Unsent bytes in the kernel's socket buffer. Megabytes there would count against the container's
   * memory, delay renewals and pings, and hide a slow client's progress.
   */
  private static final long UNSENT_BYTES_MAX = 64 << 10;

  private static final int TLS_HANDSHAKE = 0x16;
  private static final int TLS_MAJOR_VERSION = 3;

  private final List<ChannelHandler> http2;
  private final HttpService http1;
  private final LogThrottle tlsRefusals;

  /**
   * The event with which grpc-java starts an HTTP/2 connection. It carries the handshake details.
   */
  private @Nullable ProtocolNegotiationEvent start;

  private @Nullable Future<?> silence;

  /**
   * @param http2 begins a connection of gRPC
   * @param http1 serves requests over HTTP/1.1
   */
  ProtocolDetector(List<ChannelHandler> http2, HttpService http1, LogThrottle tlsRefusals) {
    this.http2 = http2;
    this.http1 = http1;
    this.tlsRefusals = tlsRefusals;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    silence = ctx.executor().schedule(() -> end(ctx), SILENCE_SECONDS, TimeUnit.SECONDS);
    try {
      ctx.channel().config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES_MAX);
    } catch (ChannelException e) {
      LOG.debug("this system cannot limit a socket's unsent bytes", e);
    }
  }

  private static void end(ChannelHandlerContext ctx) {
    var unused = ctx.close();
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext ctx) {
    if (silence != null) {
      silence.cancel(false);
    }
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
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (in.readableBytes() < BYTES_NEEDED) {
      return;
    }
    int at = in.readerIndex();
    int first = in.getUnsignedByte(at);
    if (first == TLS_HANDSHAKE && in.getUnsignedByte(at + 1) == TLS_MAJOR_VERSION) {
      hand(ctx, List.of(new TlsRefusal(tlsRefusals)));
    } else if (isMethod(in, at)) {
      hand(ctx, HttpConnection.handlers(http1, client()));
    } else {
      // The HTTP/2 handler rejects any other protocol.
      hand(ctx, http2);
      if (start != null) {
        ctx.fireUserEventTriggered(start);
      }
    }
    // What was read goes to the next handler.
    ctx.pipeline().remove(this);
  }

  /** Returns the client's details as gRPC call attributes. */
  private Attributes client() {
    return start == null ? Attributes.EMPTY : InternalProtocolNegotiationEvent.getAttributes(start);
  }

  private static boolean isMethod(ByteBuf in, int at) {
    for (int i = 0; i < BYTES_NEEDED; i++) {
      byte letter = in.getByte(at + i);
      if (letter < 'A' || letter > 'Z') {
        return false;
      }
    }
    return in.getByte(at) != 'P' || in.getByte(at + 1) != 'R' || in.getByte(at + 2) != 'I';
  }

  /** Inserts handlers directly after this one, in order. */
  private static void hand(ChannelHandlerContext ctx, List<ChannelHandler> handlers) {
    for (int i = handlers.size() - 1; i >= 0; i--) {
      ctx.pipeline().addAfter(ctx.name(), null, handlers.get(i));
    }
  }
}

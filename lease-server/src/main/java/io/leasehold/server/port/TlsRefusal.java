package io.leasehold.server.port;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.leasehold.net.LogThrottle;
import io.leasehold.server.http.LingeringClose;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers a TLS client on a port without TLS by an alert, so that it fails at once and not at its
 * deadline. Confined to the connection's event loop.
 */
final class TlsRefusal extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(TlsRefusal.class);

  /** A record that holds an alert, in the version that every client reads: handshake_failure. */
  private static final byte[] ALERT = {0x15, 3, 1, 0, 2, 2, 40};

  private final LogThrottle throttle;
  private boolean isAnswered;

  TlsRefusal(LogThrottle throttle) {
    this.throttle = throttle;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ReferenceCountUtil.release(message);
    if (isAnswered) {
      return;
    }
    isAnswered = true;
    LingeringClose.after(ctx.writeAndFlush(Unpooled.wrappedBuffer(ALERT)));
    long others = throttle.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "a client at {} tried TLS on a plain-text port; the client must use http://{}",
          ctx.channel().remoteAddress(),
          LogThrottle.suppressed(others));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LOG.debug("a refused connection ends", cause);
    var unused = ctx.close();
  }
}

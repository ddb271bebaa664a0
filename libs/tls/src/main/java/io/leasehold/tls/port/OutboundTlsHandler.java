package io.leasehold.tls.port;

import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.leasehold.net.PeerAddress;
import io.leasehold.tls.port.PeerTlsChoice.Ending;
import org.jspecify.annotations.Nullable;

/**
 * Sets up an outgoing peer connection, with or without TLS, and passes it to the next handlers.
 * Confined to the connection's event loop.
 */
final class OutboundTlsHandler extends ChannelInboundHandlerAdapter {
  // The types of the records with which an answer in TLS may begin.
  private static final int TLS_ALERT = 0x15;
  private static final int TLS_HANDSHAKE = 0x16;

  private final TlsPort port;
  private final PeerAddress address;
  private final PeerTlsChoice dialling;
  private final ChannelHandler next;
  private @Nullable ProtocolNegotiationEvent start;
  private boolean isTls;

  /** What it would mean if the connection closed now. */
  private Ending ending = Ending.OTHER;

  /**
   * @param next the gRPC handler, added after this one
   */
  OutboundTlsHandler(
      TlsPort port, PeerAddress address, PeerTlsChoice dialling, ChannelHandler next) {
    this.port = port;
    this.address = address;
    this.dialling = dialling;
    this.next = next;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    ctx.pipeline().addAfter(ctx.name(), null, next);
    // Also runs if the member cannot be reached, and after this handler has been removed.
    var unused =
        ctx.channel().closeFuture().addListener(closed -> dialling.connectionEnded(ending));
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
  public void channelActive(ChannelHandlerContext ctx) {
    isTls = dialling.isTls();
    if (isTls) {
      ctx.pipeline()
          .addAfter(
              ctx.name(),
              null,
              new HandshakeCompletionHandler(port.connections(), new Handshake(), start));
      ctx.pipeline()
          .addAfter(
              ctx.name(), null, port.newClientHandler(ctx.alloc(), address.host(), address.port()));
    }
    ctx.fireChannelActive();
    if (!isTls) {
      ending = Ending.PLAIN_TEXT_REFUSED;
      if (start != null) {
        ctx.fireUserEventTriggered(start);
      }
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ending = isTls && isPlainText(message) ? Ending.TLS_REFUSED : Ending.OTHER;
    ctx.fireChannelRead(message);
    ctx.pipeline().remove(this);
  }

  private static boolean isPlainText(Object firstAnswer) {
    if (firstAnswer instanceof ByteBuf bytes && bytes.isReadable()) {
      int first = bytes.getUnsignedByte(bytes.readerIndex());
      return first != TLS_HANDSHAKE && first != TLS_ALERT;
    }
    return false;
  }

  private final class Handshake implements HandshakeCompletionHandler.Outcome {
    @Override
    public void succeeded(ChannelHandlerContext ctx) {}

    @Override
    public void failed(ChannelHandlerContext ctx, Throwable cause) {
      port.log().failed(ctx.channel(), cause);
      // Calls waiting for the connection fail with the cause.
      ctx.fireExceptionCaught(cause);
    }

    @Override
    public void over() {}
  }
}

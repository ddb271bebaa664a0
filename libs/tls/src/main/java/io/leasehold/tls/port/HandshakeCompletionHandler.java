package io.leasehold.tls.port;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Records the peer's identity after a TLS handshake, and removes itself from the connection.
 * Confined to the connection's event loop.
 */
final class HandshakeCompletionHandler extends ChannelInboundHandlerAdapter {
  /** Receives the result of a handshake. */
  interface Outcome {
    void succeeded(ChannelHandlerContext ctx);

    void failed(ChannelHandlerContext ctx, Throwable cause);

    /** Runs once, when the handshake ends or the connection closes, whichever is first. */
    void over();
  }

  private final SecuredConnections connections;
  private final Outcome outcome;

  /**
   * The event that starts an HTTP/2 connection in grpc-java; null if grpc-java does not own the
   * connection.
   */
  private final @Nullable ProtocolNegotiationEvent start;

  private boolean isOver;

  HandshakeCompletionHandler(
      SecuredConnections connections, Outcome outcome, @Nullable ProtocolNegotiationEvent start) {
    this.connections = connections;
    this.outcome = outcome;
    this.start = start;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
    if (!(event instanceof SslHandshakeCompletionEvent end)) {
      super.userEventTriggered(ctx, event);
      return;
    }
    over();
    if (end.isSuccess()) {
      startProtocol(ctx);
    } else {
      // The TLS handler closes the connection.
      outcome.failed(ctx, end.cause());
    }
  }

  private void startProtocol(ChannelHandlerContext ctx) {
    SSLEngine engine = ctx.pipeline().get(SslHandler.class).engine();
    SSLSession session = engine.getSession();
    List<X509Certificate> chain = chain(session);
    Attributes attributes =
        Attributes.newBuilder().set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session).build();
    if (!chain.isEmpty()) {
      attributes = ClientCertificate.note(ctx.channel(), chain.get(0), attributes);
      if (!connections.add(ctx.channel(), chain, !engine.getUseClientMode())) {
        return;
      }
    }
    outcome.succeeded(ctx);
    if (start != null) {
      Attributes known = InternalProtocolNegotiationEvent.getAttributes(start);
      ctx.fireUserEventTriggered(
          InternalProtocolNegotiationEvent.withAttributes(
              start, known.toBuilder().setAll(attributes).build()));
    }
    ctx.pipeline().remove(this);
  }

  /** Drops the requests that a refused client sent together with its handshake. */
  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (ctx.channel().isOpen()) {
      ctx.fireChannelRead(message);
    } else {
      ReferenceCountUtil.release(message);
    }
  }

  private static List<X509Certificate> chain(SSLSession session) {
    List<X509Certificate> chain = new ArrayList<>();
    try {
      for (Certificate certificate : session.getPeerCertificates()) {
        chain.add((X509Certificate) certificate);
      }
    } catch (SSLPeerUnverifiedException e) {
      // A client that is not asked for a certificate presents none.
      return List.of();
    }
    return chain;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    // Either the failure that the event reports, or non-TLS bytes, which close the connection.
    var unused = ctx.close();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    over();
  }

  private void over() {
    if (!isOver) {
      isOver = true;
      outcome.over();
    }
  }
}

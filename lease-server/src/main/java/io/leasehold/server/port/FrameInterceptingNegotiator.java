package io.leasehold.server.port;

import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.leasehold.net.LogThrottle;
import io.leasehold.server.http.HttpService;
import io.leasehold.tls.port.TlsPort;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hooks into grpc-java's connection setup to install a {@link ProtocolDetector}, and lets a
 * listener intercept HTTP/2 frames before any are read. Uses grpc-java APIs that are public but
 * marked internal: {@code docs/internals/upgrading-libraries.md} lists them.
 *
 * @param begun gets the handler of each new connection
 * @param http1 what is served over HTTP/1.1
 * @param tls begins connections with TLS; null for plain text
 */
record FrameInterceptingNegotiator(
    Consumer<GrpcHttp2ConnectionHandler> begun,
    HttpService http1,
    TrafficCounter traffic,
    LogThrottle tlsRefusals,
    @Nullable TlsPort tls)
    implements ProtocolNegotiator {
  private static final ProtocolNegotiator PLAIN_TEXT =
      InternalProtocolNegotiators.serverPlaintext();

  /** Returns credentials with which a server uses this negotiator. */
  ServerCredentials credentials() {
    return InternalNettyServerCredentials.create(this);
  }

  @Override
  public AsciiString scheme() {
    return PLAIN_TEXT.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
    begun.accept(connection);
    ChannelHandler detector =
        new ProtocolDetector(
            List.of(traffic, PLAIN_TEXT.newHandler(connection)), http1, tlsRefusals);
    return tls == null ? detector : tls.before(detector);
  }

  @Override
  public void close() {
    // Plain text has no resources, and the caller owns the TLS port.
  }
}

package io.leasehold.server.port;

import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.leasehold.raft.LogThrottle;
import io.leasehold.raft.tls.TlsPort;
import io.leasehold.server.http.HttpService;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hooks into grpc-java's connection setup to install a {@link ProtocolDetector}, and lets a
 * listener intercept HTTP/2 frames before any are read. Uses grpc-java APIs that are public but
 * marked internal: a version that changes them does not compile here, or fails {@code
 * KeepAliveTest}.
 */
final class FrameInterceptingNegotiator implements ProtocolNegotiator {
  private final ProtocolNegotiator ordinary = InternalProtocolNegotiators.serverPlaintext();
  private final Consumer<GrpcHttp2ConnectionHandler> begun;
  private final HttpService http1;
  private final TrafficCounter traffic;
  private final LogThrottle tlsRefusals;
  private final @Nullable TlsPort tls;

  private FrameInterceptingNegotiator(
      Consumer<GrpcHttp2ConnectionHandler> begun,
      HttpService http1,
      TrafficCounter traffic,
      LogThrottle tlsRefusals,
      @Nullable TlsPort tls) {
    this.begun = begun;
    this.http1 = http1;
    this.traffic = traffic;
    this.tlsRefusals = tlsRefusals;
    this.tls = tls;
  }

  /**
   * Returns credentials for a server.
   *
   * @param http1 what is served over HTTP/1.1
   * @param tls begins connections with TLS; null for plain text
   */
  static ServerCredentials credentials(
      Consumer<GrpcHttp2ConnectionHandler> begun,
      HttpService http1,
      TrafficCounter traffic,
      LogThrottle tlsRefusals,
      @Nullable TlsPort tls) {
    return InternalNettyServerCredentials.create(
        new FrameInterceptingNegotiator(begun, http1, traffic, tlsRefusals, tls));
  }

  @Override
  public AsciiString scheme() {
    return ordinary.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
    begun.accept(connection);
    ChannelHandler detector =
        new ProtocolDetector(List.of(traffic, ordinary.newHandler(connection)), http1, tlsRefusals);
    return tls == null ? detector : tls.before(detector);
  }

  @Override
  public void close() {
    ordinary.close();
  }
}

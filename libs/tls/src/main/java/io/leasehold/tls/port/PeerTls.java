package io.leasehold.tls.port;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.leasehold.net.PeerAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Secures the connections between members with TLS, in both directions. It uses grpc-java APIs that
 * are public but marked internal: a version that changes them does not compile here, or fails the
 * tests of this package. Any thread.
 */
public final class PeerTls implements AutoCloseable {
  private static final PeerTls PLAIN_TEXT = new PeerTls(null, false);
  private static final int ANY_PORT = 0;

  /** Bounds the stale addresses left by members that move; no cluster has this many members. */
  private static final int ADDRESSES_MAX = 64;

  private final @Nullable TlsPort port;
  private final boolean dialsTls;

  /** The mode, TLS or plain text, of the next connection to each address. */
  private final Map<PeerAddress, PeerTlsChoice> diallings = new ConcurrentHashMap<>();

  /**
   * @param port secures the peer port; null if members speak plain text
   * @param dialsTls whether this member connects with TLS. If the port also accepts plain text,
   *     {@link PeerTlsChoice} may choose the other mode
   */
  public PeerTls(@Nullable TlsPort port, boolean dialsTls) {
    this.port = port;
    this.dialsTls = dialsTls;
  }

  /** Returns the instance for members that use plain text. */
  public static PeerTls plainText() {
    return PLAIN_TEXT;
  }

  /** Returns whether this member's peer URL is https. */
  public boolean dialsTls() {
    return dialsTls;
  }

  /** Returns the port that is secured; null if members speak plain text. */
  public @Nullable TlsPort port() {
    return port;
  }

  /** Returns the transport security for the peer port's server. */
  public ServerCredentials forServer() {
    TlsPort secured = port;
    if (secured == null) {
      return InsecureServerCredentials.create();
    }
    return InternalNettyServerCredentials.create(
        new Negotiator(InternalProtocolNegotiators.serverPlaintext(), secured::before));
  }

  /** Returns the transport security for connections to a member's peer port. */
  public ChannelCredentials toward(PeerAddress address) {
    TlsPort secured = port;
    if (secured == null) {
      return InsecureChannelCredentials.create();
    }
    if (diallings.size() > ADDRESSES_MAX) {
      diallings.clear();
    }
    PeerTlsChoice dialling =
        diallings.computeIfAbsent(
            address, unseen -> new PeerTlsChoice(dialsTls, secured.takesPlainText()));
    return InternalNettyChannelCredentials.create(
        new InternalProtocolNegotiator.ClientFactory() {
          @Override
          public InternalProtocolNegotiator.ProtocolNegotiator newNegotiator() {
            return new Negotiator(
                InternalProtocolNegotiators.plaintext(),
                next -> new OutboundTlsHandler(secured, address, dialling, next));
          }

          @Override
          public int getDefaultPort() {
            return ANY_PORT;
          }
        });
  }

  @Override
  public void close() {
    if (port != null) {
      port.close();
    }
  }

  /** Inserts a handler before gRPC's handlers. */
  private record Negotiator(
      InternalProtocolNegotiator.ProtocolNegotiator ordinary,
      Function<ChannelHandler, ChannelHandler> before)
      implements InternalProtocolNegotiator.ProtocolNegotiator {
    @Override
    public AsciiString scheme() {
      return ordinary.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
      return before.apply(ordinary.newHandler(connection));
    }

    @Override
    public void close() {
      ordinary.close();
    }
  }
}

package io.leasehold.tls.port;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.leasehold.tls.CertificateId;
import io.leasehold.tls.RevocationList;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks open TLS connections, and closes those whose certificate is revoked or has expired. Any
 * thread.
 */
final class SecuredConnections {
  private static final Logger LOG = LoggerFactory.getLogger(SecuredConnections.class);

  /**
   * @param chain the connection's own certificate first
   * @param notAfter when that certificate expires
   */
  private record Presented(List<CertificateId> chain, Instant notAfter) {}

  private final String port;
  private final Map<Channel, Presented> open = new ConcurrentHashMap<>();
  private volatile RevocationList revocations;

  /**
   * @param port the port's name in log messages
   */
  SecuredConnections(String port, RevocationList revocations) {
    this.port = port;
    this.revocations = revocations;
  }

  /** Tracks a connection until it is closed. */
  void add(Channel connection, List<X509Certificate> chain) {
    Presented presented =
        new Presented(
            chain.stream().map(CertificateId::of).toList(), chain.get(0).getNotAfter().toInstant());
    open.put(connection, presented);
    var unused = connection.closeFuture().addListener(closed -> open.remove(connection));
    // The list may have been replaced since the handshake.
    closeIfRevoked(connection, presented);
  }

  /** Applies a new revocation list, and closes the affected connections. */
  void revoke(RevocationList newest) {
    revocations = newest;
    open.forEach(this::closeIfRevoked);
  }

  void closeExpired(Instant now) {
    open.forEach(
        (connection, presented) -> {
          if (presented.notAfter().isBefore(now)) {
            close(connection, presented.chain().get(0), "has expired");
          }
        });
  }

  private void closeIfRevoked(Channel connection, Presented presented) {
    presented.chain().stream()
        .filter(revocations::contains)
        .findFirst()
        .ifPresent(id -> close(connection, id, "has been revoked"));
  }

  private void close(Channel connection, CertificateId certificate, String reason) {
    // Channel.close would pass through gRPC's handler, which serves open streams until they end.
    ChannelHandlerContext atSocket = connection.pipeline().firstContext();
    if (atSocket != null) {
      LOG.warn(
          "{}: closed the connection from {}: its certificate {} {}",
          port,
          connection.remoteAddress(),
          certificate,
          reason);
      var unused = atSocket.close();
    }
  }
}

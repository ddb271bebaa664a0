package io.leasehold.tls.port;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.leasehold.tls.CertificateId;
import io.leasehold.tls.RevocationList;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
   * @param subject the owner of that certificate
   * @param notAfter when that certificate expires
   */
  record Presented(List<CertificateId> chain, String subject, Instant notAfter) {
    static Presented of(List<X509Certificate> chain) {
      X509Certificate own = chain.get(0);
      return new Presented(
          chain.stream().map(CertificateId::of).toList(),
          own.getSubjectX500Principal().toString(),
          own.getNotAfter().toInstant());
    }

    /** Names a certificate of the chain in the log. */
    String describe(CertificateId certificate) {
      return certificate.equals(chain.get(0))
          ? "the certificate of %s (serial %x)".formatted(subject, certificate.serial())
          : "the CA certificate %s in the chain of %s".formatted(certificate, subject);
    }
  }

  private final String port;
  private final InstantSource wallClock;
  private final Map<Channel, Presented> open = new ConcurrentHashMap<>();
  private volatile RevocationList revocations;

  /**
   * @param port the port's name in log messages
   */
  SecuredConnections(String port, RevocationList revocations, InstantSource wallClock) {
    this.port = port;
    this.wallClock = wallClock;
    this.revocations = revocations;
  }

  /**
   * Tracks a connection until it is closed. A resumed session skips the handshake's checks of the
   * certificate, so they are repeated here.
   *
   * @return false if the connection is refused, and must not be served
   */
  boolean add(Channel connection, List<X509Certificate> chain, boolean isIncoming) {
    Presented presented = Presented.of(chain);
    open.put(connection, presented);
    var unused = connection.closeFuture().addListener(closed -> open.remove(connection));
    boolean isRefused =
        closeIfRevoked(connection, presented)
            || (isIncoming && closeIfExpired(connection, presented));
    return !isRefused;
  }

  /** Applies a new revocation list, and closes the affected connections. */
  void revoke(RevocationList newest) {
    revocations = newest;
    open.forEach(this::closeIfRevoked);
  }

  void closeExpired() {
    open.forEach(this::closeIfExpired);
  }

  private boolean closeIfExpired(Channel connection, Presented presented) {
    boolean isExpired = presented.notAfter().isBefore(wallClock.instant());
    if (isExpired) {
      close(connection, presented.describe(presented.chain().get(0)), "has expired");
    }
    return isExpired;
  }

  private boolean closeIfRevoked(Channel connection, Presented presented) {
    Optional<CertificateId> revoked =
        presented.chain().stream().filter(revocations::contains).findFirst();
    revoked.ifPresent(id -> close(connection, presented.describe(id), "has been revoked"));
    return revoked.isPresent();
  }

  private void close(Channel connection, String certificate, String reason) {
    // Channel.close would pass through gRPC's handler, which serves open streams until they end.
    ChannelHandlerContext atSocket = connection.pipeline().firstContext();
    if (atSocket != null) {
      LOG.warn(
          "{}: closed the connection from {}: {} {}",
          port,
          connection.remoteAddress(),
          certificate,
          reason);
      var unused = atSocket.close();
    }
  }
}

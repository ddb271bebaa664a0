package io.leasehold.tls.port;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.leasehold.tls.CertificateId;
import io.leasehold.tls.RevocationList;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks open TLS connections, and closes those whose certificate a new revocation list revokes.
 * Any thread.
 */
final class SecuredConnections {
  private static final Logger LOG = LoggerFactory.getLogger(SecuredConnections.class);

  private final String port;
  private final Map<Channel, List<CertificateId>> open = new ConcurrentHashMap<>();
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
    List<CertificateId> ids = chain.stream().map(CertificateId::of).toList();
    open.put(connection, ids);
    var unused = connection.closeFuture().addListener(closed -> open.remove(connection));
    // The list may have been replaced since the handshake.
    closeIfRevoked(connection, ids);
  }

  /** Applies a new revocation list, and closes the affected connections. */
  void revoke(RevocationList newest) {
    revocations = newest;
    open.forEach(this::closeIfRevoked);
  }

  private void closeIfRevoked(Channel connection, List<CertificateId> chain) {
    RevocationList current = revocations;
    for (CertificateId id : chain) {
      if (current.contains(id)) {
        LOG.warn(
            "{}: closed the connection from {}: its certificate {} has been revoked",
            port,
            connection.remoteAddress(),
            id);
        var unused = connection.close();
        return;
      }
    }
  }
}

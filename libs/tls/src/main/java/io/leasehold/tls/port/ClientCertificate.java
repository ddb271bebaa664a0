package io.leasehold.tls.port;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import io.leasehold.tls.Certificates;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a client by the certificate that was verified when its connection began. The
 * certificate was issued by a trusted authority, is not revoked, and satisfies the port's rules. A
 * connection without one, or in plain text, has none.
 *
 * @param commonName the holder's common name; empty if the certificate has none
 */
public record ClientCertificate(X509Certificate certificate, String commonName) {
  private static final Attributes.Key<ClientCertificate> OF_CALL =
      Attributes.Key.create("leasehold-client-certificate");

  private static final AttributeKey<ClientCertificate> OF_CONNECTION =
      AttributeKey.valueOf(ClientCertificate.class, "certificate");

  private static ClientCertificate of(X509Certificate certificate) {
    return new ClientCertificate(certificate, Certificates.commonName(certificate));
  }

  /**
   * Returns a call's client certificate; null if the caller presented none.
   *
   * @param attributes the attributes of a {@code ServerCall}
   */
  public static @Nullable ClientCertificate of(Attributes attributes) {
    return attributes.get(OF_CALL);
  }

  /** Returns a connection's client certificate; null if the caller presented none. Any thread. */
  public static @Nullable ClientCertificate of(Channel connection) {
    return connection.attr(OF_CONNECTION).get();
  }

  /** Stores the peer's identity on a connection, and adds it to the attributes of its calls. */
  static Attributes note(Channel connection, X509Certificate certificate, Attributes attributes) {
    ClientCertificate found = of(certificate);
    connection.attr(OF_CONNECTION).set(found);
    return attributes.toBuilder().set(OF_CALL, found).build();
  }
}

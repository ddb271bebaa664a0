package io.leasehold.tls;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the TLS settings of a port.
 *
 * @param isPeer whether the port is for members, not for clients
 * @param needsCertificate whether clients must present a certificate from a trusted CA
 * @param commonNames if not empty, that certificate must have one of them
 * @param hosts if not empty, that certificate must be for one of them
 * @param cipherSuites the TLS 1.2 suites in order of preference; empty for secure defaults
 * @param versions the protocol versions, by their JDK names
 * @param selfSigned maintains the certificate if the member generates it; outgoing connections then
 *     trust any server. Null otherwise
 */
public record TlsSettings(
    TlsFiles files,
    boolean isPeer,
    boolean needsCertificate,
    List<String> commonNames,
    List<String> hosts,
    List<String> cipherSuites,
    List<String> versions,
    @Nullable SelfSignedFiles selfSigned) {
  /** TLS 1.2 as the JDK calls it. */
  public static final String TLS_1_2 = "TLSv1.2";

  /** TLS 1.3 as the JDK calls it. */
  public static final String TLS_1_3 = "TLSv1.3";

  public TlsSettings {
    commonNames = List.copyOf(commonNames);
    hosts = List.copyOf(hosts);
    cipherSuites = List.copyOf(cipherSuites);
    versions = List.copyOf(versions);
  }

  /**
   * Returns whether only its usages distinguish a member's certificate from a client's, because no
   * allow-list does.
   */
  public boolean needsServerUsage() {
    return isPeer && needsCertificate && commonNames.isEmpty() && hosts.isEmpty();
  }

  /** Returns the same settings for a port that requires no client certificate. */
  public TlsSettings withoutClientCertificates() {
    return new TlsSettings(
        files, isPeer, false, List.of(), List.of(), cipherSuites, versions, selfSigned);
  }
}

package io.leasehold.tls;

import java.security.cert.CRLReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateRevokedException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;

/**
 * Restricts which certificates of a trusted CA are accepted.
 *
 * @param commonNames if not empty, the subject must have one of them
 * @param hosts if not empty, the certificate must be for one of them
 * @param needsServerUsage whether the certificate must be valid for a server too
 * @param revocations the revoked certificates
 */
public record CertificateRules(
    List<String> commonNames,
    List<String> hosts,
    boolean needsServerUsage,
    RevocationList revocations) {
  /** Accepts all. */
  public static final CertificateRules NONE =
      new CertificateRules(List.of(), List.of(), false, RevocationList.NONE);

  public CertificateRules {
    commonNames = List.copyOf(commonNames);
    hosts = List.copyOf(hosts);
  }

  /**
   * Checks the certificate chain that the peer presented.
   *
   * @param chain its own certificate first
   * @throws CertificateException if it is not accepted; the message is for the log
   */
  public void check(List<X509Certificate> chain) throws CertificateException {
    for (X509Certificate certificate : chain) {
      CertificateId id = CertificateId.of(certificate);
      Instant since = revocations.revoked().get(id);
      if (since != null) {
        throw new CertificateRevokedException(
            Date.from(since), CRLReason.UNSPECIFIED, id.issuer(), Map.of());
      }
    }
    X509Certificate own = chain.get(0);
    String commonName = Certificates.commonName(own);
    if (!commonNames.isEmpty() && !commonNames.contains(commonName)) {
      throw new CertificateException(
          "the certificate's common name " + commonName + " is not one of " + commonNames);
    }
    if (!hosts.isEmpty() && hosts.stream().noneMatch(host -> HostNames.matches(own, host))) {
      throw new CertificateException(
          "the certificate of "
              + own.getSubjectX500Principal()
              + " is not valid for any of "
              + hosts);
    }
    if (needsServerUsage && !Certificates.mayServe(own)) {
      throw new CertificateException(
          "the certificate of " + own.getSubjectX500Principal() + " is for clients only");
    }
  }
}

package io.leasehold.tls;

import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Holds the validated content of a port's TLS files, as of when they were read.
 *
 * @param own presented on incoming connections
 * @param dialling presented on outgoing connections
 * @param authorities the CAs that issue the other side's certificates; empty if none is trusted
 * @param revocations the revoked certificates
 */
public record TlsMaterial(
    Credentials own,
    Credentials dialling,
    List<X509Certificate> authorities,
    RevocationList revocations) {
  public TlsMaterial {
    authorities = List.copyOf(authorities);
  }

  /**
   * Parses and validates the files.
   *
   * @param contents what {@link TlsFiles#all} held
   * @throws TlsException if one of them cannot be used, or two do not belong together
   */
  public static TlsMaterial of(TlsFiles files, FileContents contents) throws TlsException {
    return new TlsMaterial(
        Credentials.parse(files.certificate(), files.key(), contents),
        Credentials.parse(files.dialCertificate(), files.dialKey(), contents),
        files.trustedCa() == null
            ? List.of()
            : Certificates.parse(files.trustedCa(), contents.text(files.trustedCa())),
        files.revocations() == null
            ? RevocationList.NONE
            : RevocationList.parse(files.revocations(), contents.text(files.revocations())));
  }
}

package io.leasehold.tls;

import java.math.BigInteger;
import java.security.cert.X509Certificate;
import javax.security.auth.x500.X500Principal;

/** Identifies a certificate uniquely by its issuer and serial number. */
public record CertificateId(X500Principal issuer, BigInteger serial) {
  /** Returns the ID of a certificate. */
  public static CertificateId of(X509Certificate certificate) {
    return new CertificateId(certificate.getIssuerX500Principal(), certificate.getSerialNumber());
  }

  @Override
  public String toString() {
    return serial.toString(16) + " of " + issuer;
  }
}

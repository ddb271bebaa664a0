package io.leasehold.tls;

import io.leasehold.tls.CertificateSpec.Usage;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Issues and revokes certificates. Keys use the P-256 curve, which every client supports and is
 * cheap for servers. Any thread.
 */
public final class CertificateAuthority {
  private static final String CURVE = "secp256r1";

  private final Credentials own;

  /**
   * Creates a CA from an existing key and certificate.
   *
   * @throws IllegalArgumentException if the certificate is not a CA certificate
   */
  public CertificateAuthority(Credentials own) {
    if (own.certificate().getBasicConstraints() < 0) {
      throw new IllegalArgumentException(
          own + " is not a certificate authority, so it cannot issue certificates");
    }
    this.own = own;
  }

  /** Creates a new CA, which is not yet trusted anywhere. */
  public static CertificateAuthority create(
      String commonName, Instant notBefore, Duration validity) {
    return new CertificateAuthority(
        selfSigned(
            new CertificateSpec(commonName, List.of(), Usage.AUTHORITY, notBefore, validity)));
  }

  /** Returns a new key with a self-signed certificate, which peers must trust explicitly. */
  public static Credentials selfSigned(CertificateSpec order) {
    KeyPair keys = newKeys();
    try {
      X509Certificate certificate =
          CertificateEncoder.certificate(order, keys.getPublic(), null, keys.getPrivate());
      return new Credentials(keys.getPrivate(), List.of(certificate));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("no certificate for " + order.commonName(), e);
    }
  }

  /**
   * Returns a new key with a certificate issued by this CA, followed by the chain leading to the
   * trusted CA.
   */
  public Credentials issue(CertificateSpec order) {
    KeyPair keys = newKeys();
    try {
      List<X509Certificate> chain = new ArrayList<>();
      chain.add(
          CertificateEncoder.certificate(order, keys.getPublic(), own.certificate(), own.key()));
      for (X509Certificate issuer : own.chain()) {
        if (!issuer.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
          chain.add(issuer);
        }
      }
      return new Credentials(keys.getPrivate(), chain);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("no certificate for " + order.commonName(), e);
    }
  }

  /**
   * Returns a certificate revocation list as PEM.
   *
   * @param revoked revocation times by serial number
   * @param validity the time until a new list is due
   */
  public String revocationList(Map<BigInteger, Instant> revoked, Instant now, Duration validity) {
    try {
      return PemText.of(
          PemText.REVOCATION_LIST,
          CertificateEncoder.revocations(
              own.certificate(), own.key(), revoked, now, now.plus(validity)));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("no revocation list of " + own, e);
    }
  }

  /** Returns the key and the certificate of this authority. */
  public Credentials own() {
    return own;
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec(CURVE));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has keys of " + CURVE, e);
    }
  }
}

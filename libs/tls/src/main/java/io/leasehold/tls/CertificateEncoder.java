package io.leasehold.tls;

import io.leasehold.tls.CertificateSpec.Usage;
import java.math.BigInteger;
import java.net.IDN;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Encodes certificates and revocation lists according to RFC 5280, which the JDK can read but not
 * write. Stateless.
 */
final class CertificateEncoder {
  private static final String KEY_IDENTIFIER = "2.5.29.14";
  private static final String KEY_USAGE = "2.5.29.15";
  private static final String ALTERNATIVE_NAMES = "2.5.29.17";
  private static final String BASIC_CONSTRAINTS = "2.5.29.19";
  private static final String LIST_NUMBER = "2.5.29.20";
  private static final String AUTHORITY_KEY = "2.5.29.35";
  private static final String EXTENDED_USAGE = "2.5.29.37";
  private static final String CLIENT = "1.3.6.1.5.5.7.3.2";

  /** digitalSignature, the first of the bits. */
  private static final byte[] SIGNS = Der.bits(7, (byte) 0x80);

  /** keyCertSign and cRLSign. */
  private static final byte[] ISSUES = Der.bits(1, (byte) 0x06);

  private static final int VERSION_3 = 2;
  private static final int LIST_VERSION_2 = 1;
  private static final int IDENTIFIER_BYTES = 20;
  private static final int SERIAL_BYTES = 16;

  private CertificateEncoder() {}

  /**
   * Writes a certificate.
   *
   * @param issuer who signs it; null if self-signed
   * @param signer the issuer's key
   */
  static X509Certificate certificate(
      CertificateSpec order, PublicKey holder, @Nullable X509Certificate issuer, PrivateKey signer)
      throws GeneralSecurityException {
    X500Principal subject = new X500Principal("CN=" + Rdn.escapeValue(order.commonName()));
    Instant notAfter = order.notBefore().plus(order.validity());
    byte[] content =
        Der.sequence(
            Der.numbered(0, true, Der.integer(VERSION_3)),
            Der.integer(serial(holder, order.notBefore())),
            algorithm(signer),
            (issuer == null ? subject : issuer.getSubjectX500Principal()).getEncoded(),
            Der.sequence(Der.time(order.notBefore()), Der.time(notAfter)),
            subject.getEncoded(),
            holder.getEncoded(),
            Der.numbered(3, true, Der.sequence(extensions(order, holder, issuer))));
    return Certificates.decode(signed(content, signer));
  }

  /** Returns a serial number, unique for the issuer because keys are random. */
  private static BigInteger serial(PublicKey holder, Instant notBefore)
      throws GeneralSecurityException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    digest.update(holder.getEncoded());
    digest.update(notBefore.toString().getBytes(StandardCharsets.US_ASCII));
    return new BigInteger(1, Arrays.copyOf(digest.digest(), SERIAL_BYTES)).setBit(0);
  }

  private static List<byte[]> extensions(
      CertificateSpec order, PublicKey holder, @Nullable X509Certificate issuer)
      throws GeneralSecurityException {
    boolean isAuthority = order.usage() == Usage.AUTHORITY;
    List<byte[]> extensions = new ArrayList<>();
    extensions.add(
        extension(
            BASIC_CONSTRAINTS, true, isAuthority ? Der.sequence(Der.isTrue()) : Der.sequence()));
    extensions.add(extension(KEY_USAGE, true, isAuthority ? ISSUES : SIGNS));
    if (!isAuthority) {
      byte[] client = Der.identifier(CLIENT);
      extensions.add(
          extension(
              EXTENDED_USAGE,
              false,
              order.usage() == Usage.CLIENT
                  ? Der.sequence(client)
                  : Der.sequence(Der.identifier(Certificates.SERVER_USAGE), client)));
    }
    if (!order.hosts().isEmpty()) {
      extensions.add(extension(ALTERNATIVE_NAMES, false, alternativeNames(order.hosts())));
    }
    extensions.add(extension(KEY_IDENTIFIER, false, Der.octets(identifier(holder))));
    byte[] authorityKey = issuer == null ? identifier(holder) : identifier(issuer);
    if (authorityKey.length > 0) {
      extensions.add(extension(AUTHORITY_KEY, false, authorityKey(authorityKey)));
    }
    return extensions;
  }

  private static byte[] extension(String identifier, boolean isCritical, byte[] value) {
    return isCritical
        ? Der.sequence(Der.identifier(identifier), Der.isTrue(), Der.octets(value))
        : Der.sequence(Der.identifier(identifier), Der.octets(value));
  }

  private static byte[] alternativeNames(List<String> hosts) {
    List<byte[]> names = new ArrayList<>();
    for (String host : hosts) {
      InetAddress address = HostNames.address(host);
      names.add(
          address == null
              ? Der.numbered(
                  HostNames.DNS_NAME, false, IDN.toASCII(host).getBytes(StandardCharsets.US_ASCII))
              : Der.numbered(HostNames.IP_ADDRESS, false, address.getAddress()));
    }
    return Der.sequence(names);
  }

  private static byte[] authorityKey(byte[] identifier) {
    return Der.sequence(Der.numbered(0, false, identifier));
  }

  /** Returns what certificates made here call a key. */
  private static byte[] identifier(PublicKey key) throws GeneralSecurityException {
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
    return Arrays.copyOf(digest, IDENTIFIER_BYTES);
  }

  /** Returns the key identifier in a CA's certificate; empty if it has none. */
  private static byte[] identifier(X509Certificate authority) {
    byte[] extension = authority.getExtensionValue(KEY_IDENTIFIER);
    return extension == null ? new byte[0] : Der.content(Der.content(extension));
  }

  /**
   * Writes a revocation list.
   *
   * @param revoked when each was revoked, by serial number
   */
  static byte[] revocations(
      X509Certificate issuer,
      PrivateKey signer,
      Map<BigInteger, Instant> revoked,
      Instant thisUpdate,
      Instant nextUpdate)
      throws GeneralSecurityException {
    List<byte[]> entries = new ArrayList<>();
    revoked.forEach(
        (serial, since) -> entries.add(Der.sequence(Der.integer(serial), Der.time(since))));
    List<byte[]> extensions = new ArrayList<>();
    byte[] authorityKey = identifier(issuer);
    if (authorityKey.length > 0) {
      extensions.add(extension(AUTHORITY_KEY, false, authorityKey(authorityKey)));
    }
    extensions.add(extension(LIST_NUMBER, false, Der.integer(thisUpdate.getEpochSecond())));
    byte[] content =
        Der.sequence(
            Der.integer(LIST_VERSION_2),
            algorithm(signer),
            issuer.getSubjectX500Principal().getEncoded(),
            Der.time(thisUpdate),
            Der.time(nextUpdate),
            entries.isEmpty() ? new byte[0] : Der.sequence(entries),
            Der.numbered(0, true, Der.sequence(extensions)));
    return signed(content, signer);
  }

  private static byte[] algorithm(PrivateKey signer) throws CertificateException {
    return switch (signer.getAlgorithm()) {
      case "EC" -> Der.sequence(Der.identifier("1.2.840.10045.4.3.2"));
      case "RSA" -> Der.sequence(Der.identifier("1.2.840.113549.1.1.11"), Der.nothing());
      case "EdDSA", "Ed25519" -> Der.sequence(Der.identifier("1.3.101.112"));
      default ->
          throw new CertificateException("cannot sign with a key of type " + signer.getAlgorithm());
    };
  }

  private static byte[] signed(byte[] content, PrivateKey signer) throws GeneralSecurityException {
    Signature signature = Signature.getInstance(PrivateKeys.signatureAlgorithm(signer));
    signature.initSign(signer);
    signature.update(content);
    return Der.sequence(content, algorithm(signer), Der.bits(0, signature.sign()));
  }
}

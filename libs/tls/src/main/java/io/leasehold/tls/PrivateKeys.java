package io.leasehold.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;

/**
 * Reads private keys as OpenSSL, etcd's tools and certificate managers write them: PKCS #8, PKCS #1
 * (RSA) and SEC 1 (elliptic curves). Stateless.
 */
final class PrivateKeys {
  static final String RSA = "1.2.840.113549.1.1.1";
  private static final String ELLIPTIC_CURVE = "1.2.840.10045.2.1";

  /** The field of an EC key that names its curve. */
  private static final int CURVE = 0;

  private static final byte[] PROBE = {1};

  private PrivateKeys() {}

  /**
   * Returns the first private key of a file.
   *
   * @param text the file, one character a byte
   */
  static PrivateKey parse(Path file, String text) throws TlsException {
    byte[] curve = {};
    for (PemBlock block : PemBlock.listOf(file, text)) {
      if (block.type().equals("EC PARAMETERS")) {
        curve = block.content();
      } else if (block.type().endsWith("PRIVATE KEY")) {
        if (block.isEncrypted()) {
          throw new TlsException(
              file
                  + ": encrypted keys are not supported; decrypt the key with: openssl pkey -in "
                  + file
                  + " -out FILE");
        }
        return key(file, block, curve);
      }
    }
    throw new TlsException(file + ": contains no private key; check the path");
  }

  private static PrivateKey key(Path file, PemBlock block, byte[] curve) throws TlsException {
    try {
      return switch (block.type()) {
        case "PRIVATE KEY" -> decode(block.content());
        case "RSA PRIVATE KEY" ->
            decode(wrapped(Der.identifier(RSA), Der.nothing(), block.content()));
        case "EC PRIVATE KEY" -> {
          byte[] own = Der.part(block.content(), Der.numberedTag(CURVE));
          yield decode(
              wrapped(
                  Der.identifier(ELLIPTIC_CURVE),
                  own.length == 0 ? curve : Der.content(own),
                  block.content()));
        }
        default ->
            throw new TlsException(
                file + ": " + block.type() + " is not a supported key type; use RSA or EC");
      };
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new TlsException(
          file + ": the private key cannot be read (" + e.getMessage() + "); use an RSA or EC key");
    }
  }

  /** Returns the PKCS #8 form of a key that is encoded in the form of its algorithm. */
  private static byte[] wrapped(byte[] algorithm, byte[] parameters, byte[] key) {
    return Der.sequence(Der.integer(0), Der.sequence(algorithm, parameters), Der.octets(key));
  }

  private static PrivateKey decode(byte[] encoded) throws GeneralSecurityException {
    PKCS8EncodedKeySpec key = new PKCS8EncodedKeySpec(encoded);
    InvalidKeySpecException last = new InvalidKeySpecException("unknown key type");
    for (String algorithm : List.of("EC", "RSA", "Ed25519")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(key);
      } catch (InvalidKeySpecException e) {
        // The key's algorithm is known only once it is parsed, so try the next one.
        last = e;
      }
    }
    throw last;
  }

  /** Tells whether a private and a public key belong together. */
  static boolean match(PrivateKey key, PublicKey other) {
    try {
      Signature signature = Signature.getInstance(signatureAlgorithm(key));
      signature.initSign(key);
      signature.update(PROBE);
      byte[] signed = signature.sign();
      signature.initVerify(other);
      signature.update(PROBE);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      // Of another kind.
      return false;
    }
  }

  /** Returns the JDK's name of the signature algorithm for a key. */
  static String signatureAlgorithm(PrivateKey key) {
    return switch (key.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> "Ed25519";
    };
  }
}

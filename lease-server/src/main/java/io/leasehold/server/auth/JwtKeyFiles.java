package io.leasehold.server.auth;

import com.nimbusds.jose.JWSAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.spec.SecretKeySpec;

/** Reads the keys of JSON web tokens from files. Stateless. */
final class JwtKeyFiles {
  private static final Pattern PEM =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]+)-----END \\1-----");

  private JwtKeyFiles() {}

  static PrivateKey privateKey(Path file, JWSAlgorithm algorithm) throws KeyFileException {
    byte[] encoded =
        pem(
            file,
            "PRIVATE KEY",
            "openssl pkcs8 -topk8 -nocrypt makes one of a key in another form");
    try {
      return factory(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
    } catch (GeneralSecurityException e) {
      throw new KeyFileException(file, "not a private key for " + algorithm);
    }
  }

  static PublicKey publicKey(Path file, JWSAlgorithm algorithm) throws KeyFileException {
    byte[] encoded = pem(file, "PUBLIC KEY", "openssl pkey -pubout makes one of a private key");
    try {
      return factory(algorithm).generatePublic(new X509EncodedKeySpec(encoded));
    } catch (GeneralSecurityException e) {
      throw new KeyFileException(file, "not a public key for " + algorithm);
    }
  }

  /** Returns an HMAC secret: the raw bytes of the file, as in etcd. */
  static Key secret(Path file) throws KeyFileException {
    byte[] secret = bytes(file);
    if (secret.length == 0) {
      throw new KeyFileException(file, "empty, and should have a secret");
    }
    return new SecretKeySpec(secret, "HmacSHA256");
  }

  static byte[] bytes(Path file) throws KeyFileException {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new KeyFileException(file, "cannot be read: " + e.getMessage());
    }
  }

  private static KeyFactory factory(JWSAlgorithm algorithm) throws GeneralSecurityException {
    return KeyFactory.getInstance(JWSAlgorithm.Family.EC.contains(algorithm) ? "EC" : "RSA");
  }

  private static byte[] pem(Path file, String kind, String advice) throws KeyFileException {
    Matcher blocks = PEM.matcher(new String(bytes(file), StandardCharsets.ISO_8859_1));
    while (blocks.find()) {
      if (blocks.group(1).equals(kind)) {
        try {
          return Base64.getMimeDecoder().decode(blocks.group(2));
        } catch (IllegalArgumentException e) {
          throw new KeyFileException(file, "the " + kind + " is damaged");
        }
      }
    }
    throw new KeyFileException(file, "has no " + kind + "; " + advice);
  }
}

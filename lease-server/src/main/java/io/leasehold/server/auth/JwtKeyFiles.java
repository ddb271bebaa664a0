package io.leasehold.server.auth;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.Curve;
import io.leasehold.raft.Exceptions;
import io.leasehold.tls.SigningKeys;
import io.leasehold.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Reads the keys of JSON web tokens from files. Stateless. */
final class JwtKeyFiles {
  private JwtKeyFiles() {}

  /**
   * Returns the keys for a signature algorithm. The private key is null without its file.
   *
   * @param publicFile null to derive the public key
   */
  static KeyPair pair(@Nullable Path privateFile, @Nullable Path publicFile, JWSAlgorithm algorithm)
      throws KeyFileException {
    Path file = publicFile == null ? privateFile : publicFile;
    if (file == null) {
      throw new KeyFileException(Path.of("pub-key"), algorithm + " needs pub-key or priv-key");
    }
    try {
      PrivateKey signing = privateFile == null ? null : SigningKeys.privateKey(privateFile);
      PublicKey verifying =
          publicFile == null ? SigningKeys.publicKeyOf(file) : SigningKeys.publicKey(file);
      if (!fits(verifying, algorithm)) {
        throw new KeyFileException(file, "not a key for " + algorithm);
      }
      if (signing != null && !SigningKeys.match(signing, verifying)) {
        throw new KeyFileException(file, "not the public key of " + privateFile);
      }
      return new KeyPair(verifying, signing);
    } catch (TlsException e) {
      throw new KeyFileException(e);
    }
  }

  private static boolean fits(PublicKey key, JWSAlgorithm algorithm) {
    return key instanceof ECPublicKey ec
        ? JWSAlgorithm.Family.EC.contains(algorithm)
            && Curve.forJWSAlgorithm(algorithm).contains(Curve.forECParameterSpec(ec.getParams()))
        : key instanceof RSAPublicKey && JWSAlgorithm.Family.RSA.contains(algorithm);
  }

  /** Returns an HMAC secret: the raw bytes of the file, as in etcd. */
  static Key secret(Path file) throws KeyFileException {
    byte[] secret = bytes(file);
    if (secret.length == 0) {
      throw new KeyFileException(file, "the file is empty; it must contain the secret");
    }
    return new SecretKeySpec(secret, "HmacSHA256");
  }

  static byte[] bytes(Path file) throws KeyFileException {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new KeyFileException(file, "cannot be read: " + Exceptions.message(e));
    }
  }
}

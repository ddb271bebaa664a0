package io.leasehold.server.auth;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyConverter;
import io.leasehold.server.config.TokenSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.text.ParseException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the keys that sign and verify JSON web tokens: the cluster's own, or those of an issuer,
 * whose file may change. Any thread.
 */
final class JwtKeys {
  private static final Logger LOG = LoggerFactory.getLogger(JwtKeys.class);

  private final @Nullable JWSAlgorithm algorithm;
  private final @Nullable Key verifying;
  private final @Nullable JWSSigner signer;
  private final @Nullable Path issuerFile;
  private volatile JWKSet issuerKeys = new JWKSet();
  private byte[] issuerBytes = {};

  /**
   * @throws KeyFileException if a file lacks the expected keys
   */
  JwtKeys(TokenSettings settings) throws KeyFileException {
    this.issuerFile = settings.issuerKeys();
    String method = settings.signMethod();
    if (method == null) {
      this.algorithm = null;
      this.verifying = null;
      this.signer = null;
      readIssuerKeys();
      return;
    }
    JWSAlgorithm own = JWSAlgorithm.parse(method);
    this.algorithm = own;
    Path privateFile = settings.privateKey();
    Path publicFile = settings.publicKey();
    if (JWSAlgorithm.Family.HMAC_SHA.contains(own)) {
      if (privateFile == null) {
        throw new KeyFileException(Path.of("priv-key"), method + " needs a file with the secret");
      }
      Key secret = JwtKeyFiles.secret(privateFile);
      this.verifying = secret;
      this.signer = signer(privateFile, secret);
    } else {
      KeyPair pair = JwtKeyFiles.pair(privateFile, publicFile, own);
      this.verifying = pair.getPublic();
      this.signer = privateFile == null ? null : signer(privateFile, pair.getPrivate());
    }
  }

  private static JWSSigner signer(Path file, Key key) throws KeyFileException {
    try {
      if (key instanceof ECPrivateKey ec) {
        return new ECDSASigner(ec);
      } else if (key instanceof PrivateKey rsa) {
        return new RSASSASigner(rsa);
      }
      return new MACSigner(key.getEncoded());
    } catch (JOSEException | IllegalArgumentException e) {
      throw new KeyFileException(file, "cannot sign tokens: " + e.getMessage());
    }
  }

  /** Returns the token signer; null when this member can only verify them. */
  @Nullable JWSSigner signer() {
    return signer;
  }

  /** Returns the algorithm of our own tokens; null when there are none. */
  @Nullable JWSAlgorithm algorithm() {
    return algorithm;
  }

  /**
   * Returns the keys that a token with such a header may be signed with. The header does not choose
   * the algorithm of our own key, and a secret is never taken from an issuer's public keys.
   */
  List<Key> candidates(JWSHeader header) {
    Key own = verifying;
    if (own != null) {
      return header.getAlgorithm().equals(algorithm) ? List.of(own) : List.of();
    }
    if (!JWSAlgorithm.Family.SIGNATURE.contains(header.getAlgorithm())) {
      return List.of();
    }
    JWKMatcher matcher = JWKMatcher.forJWSHeader(header);
    return matcher == null
        ? List.of()
        : KeyConverter.toJavaKeys(new JWKSelector(matcher).select(issuerKeys));
  }

  /** Reloads the issuer's file, and returns true if its keys changed. */
  boolean refresh() {
    try {
      return readIssuerKeys();
    } catch (KeyFileException e) {
      LOG.warn("{}; the previous keys stay in use", e.getMessage());
      return false;
    }
  }

  @CanIgnoreReturnValue
  private synchronized boolean readIssuerKeys() throws KeyFileException {
    Path file = issuerFile;
    if (file == null) {
      return false;
    }
    byte[] bytes = JwtKeyFiles.bytes(file);
    if (Arrays.equals(bytes, issuerBytes)) {
      return false;
    }
    JWKSet keys;
    try {
      keys = JWKSet.parse(new String(bytes, StandardCharsets.UTF_8));
    } catch (ParseException e) {
      throw new KeyFileException(file, "not a JSON Web Key Set: " + e.getMessage());
    }
    if (keys.getKeys().isEmpty()) {
      throw new KeyFileException(file, "has no keys");
    }
    issuerKeys = keys;
    issuerBytes = bytes;
    return true;
  }
}

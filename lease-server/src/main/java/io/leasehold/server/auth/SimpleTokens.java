package io.leasehold.server.auth;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.key.ByteArray;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies the default auth tokens: expiry, auth revision and user name, signed with a
 * MAC under the cluster's replicated secret.
 */
final class SimpleTokens implements Tokens {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int MAC_BYTES = 32;
  private static final int HEAD_BYTES = 2 * Long.BYTES;

  /** Longer tokens are rejected unread. */
  private static final int LENGTH_MAX = 4096;

  private final long ttlMillis;

  SimpleTokens(long ttlMillis) {
    this.ttlMillis = ttlMillis;
  }

  @Override
  public String issue(String user, AuthState auth, long nowMillis) {
    byte[] name = user.getBytes(StandardCharsets.UTF_8);
    byte[] content =
        ByteBuffer.allocate(HEAD_BYTES + name.length)
            .putLong(nowMillis + ttlMillis)
            .putLong(auth.revision())
            .put(name)
            .array();
    byte[] token =
        ByteBuffer.allocate(MAC_BYTES + content.length)
            .put(mac(auth.tokenKey(), content))
            .put(content)
            .array();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
  }

  @Override
  public @Nullable Token read(String token, AuthState auth) {
    if (auth.tokenKey().isEmpty() || token.length() > LENGTH_MAX) {
      return null;
    }
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(token);
    } catch (IllegalArgumentException e) {
      return null;
    }
    if (bytes.length <= MAC_BYTES + HEAD_BYTES) {
      return null;
    }
    byte[] content = Arrays.copyOfRange(bytes, MAC_BYTES, bytes.length);
    byte[] given = Arrays.copyOf(bytes, MAC_BYTES);
    if (!MessageDigest.isEqual(mac(auth.tokenKey(), content), given)) {
      return null;
    }
    ByteBuffer head = ByteBuffer.wrap(content);
    long expiresMillis = head.getLong();
    long authRevision = head.getLong();
    String user =
        new String(content, HEAD_BYTES, content.length - HEAD_BYTES, StandardCharsets.UTF_8);
    return new Token(user, authRevision, expiresMillis);
  }

  @Override
  public long ttlMillis() {
    return ttlMillis;
  }

  private static byte[] mac(ByteArray key, byte[] content) {
    return mac(key.array(), content);
  }

  /** Returns the MAC of some bytes under a key that is not empty. */
  static byte[] mac(byte[] key, byte[] content) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, ALGORITHM));
      return mac.doFinal(content);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + ALGORITHM, e);
    }
  }
}

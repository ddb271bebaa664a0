package io.leasehold.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthChangeApplier;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.key.ByteArray;
import io.leasehold.server.config.TokenSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokensTest {
  private static final long TTL_MILLIS = 60_000;
  private static final long NOW_MILLIS = 1_700_000_000_000L;

  @TempDir private Path directory;

  private static RSAKey rsaKey;

  @BeforeAll
  static void generateKey() throws Exception {
    rsaKey = new RSAKeyGenerator(2048).keyID("1").generate();
  }

  private static AuthState enabled(String secret) {
    AuthState state = AuthState.INITIAL;
    for (AuthChange change :
        new AuthChange[] {
          new AuthChange.AddUser("root", "hash"),
          new AuthChange.GrantRole("root", "root"),
          new AuthChange.Enable(AuthMode.ON, ByteArray.utf8(secret))
        }) {
      state = AuthChangeApplier.apply(state, change).state();
    }
    return state;
  }

  private static void assertUnderstood(Tokens issuer, Tokens reader, AuthState auth) {
    String token = issuer.issue("ann", auth, NOW_MILLIS);
    assertThat(reader.read(token, auth))
        .isEqualTo(new Tokens.Token("ann", auth.revision(), NOW_MILLIS + TTL_MILLIS));
    // Not the last character, part of whose bits are padding.
    int place = token.length() - 3;
    String forged =
        token.substring(0, place)
            + (token.charAt(place) == 'A' ? 'B' : 'A')
            + token.substring(place + 1);
    assertThat(reader.read(forged, auth)).isNull();
  }

  @Test
  void tokenIsValidOnlyWithTheSameSecret() {
    AuthState auth = enabled("secret");
    Tokens tokens = new SimpleTokens(TTL_MILLIS);
    assertUnderstood(tokens, new SimpleTokens(5), auth);
    String token = tokens.issue("ann", auth, NOW_MILLIS);
    assertThat(tokens.read(token, enabled("another"))).isNull();
    assertThat(tokens.read(token, AuthState.INITIAL)).isNull();
    assertThat(tokens.read("", auth)).isNull();
    assertThat(tokens.read("not a token", auth)).isNull();
  }

  private Path pem(String name, String kind, byte[] encoded) throws Exception {
    String body = Base64.getMimeEncoder().encodeToString(encoded);
    return Files.writeString(
        directory.resolve(name),
        "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n");
  }

  private TokenSettings jwt(String method, Path publicKey, Path privateKey) {
    return new TokenSettings(method, publicKey, privateKey, null, "username", null, TTL_MILLIS);
  }

  @Test
  void jsonWebTokensAreSignedWithKeyPairs() throws Exception {
    KeyPair pair = rsaKey.toKeyPair();
    Path publicKey = pem("public.pem", "PUBLIC KEY", pair.getPublic().getEncoded());
    Path privateKey = pem("private.pem", "PRIVATE KEY", pair.getPrivate().getEncoded());
    AuthState auth = enabled("secret");
    Tokens signing = Tokens.of(jwt("RS256", publicKey, privateKey), () -> NOW_MILLIS);
    Tokens verifying = Tokens.of(jwt("RS256", publicKey, null), () -> NOW_MILLIS);
    assertUnderstood(signing, verifying, auth);
    assertThat(verifying.issue("ann", auth, NOW_MILLIS)).isNull();
    // A public key must not pass for the secret of an HMAC.
    Tokens confusing = Tokens.of(jwt("HS256", null, publicKey), () -> NOW_MILLIS);
    assertThat(verifying.read(confusing.issue("root", auth, NOW_MILLIS), auth)).isNull();
  }

  @Test
  void aPrivateKeyIsEnoughButMustFitTheOtherSettings() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    Path privateKey =
        pem("ec.pem", "PRIVATE KEY", generator.generateKeyPair().getPrivate().getEncoded());
    Path other =
        pem("other.pem", "PUBLIC KEY", generator.generateKeyPair().getPublic().getEncoded());
    Tokens tokens = Tokens.of(jwt("ES256", null, privateKey), () -> NOW_MILLIS);

    assertUnderstood(tokens, tokens, enabled("secret"));
    assertThatThrownBy(() -> Tokens.of(jwt("ES256", other, privateKey), () -> NOW_MILLIS))
        .hasMessageContaining("other.pem: not the public key of");
    for (String method : List.of("ES384", "RS256")) {
      assertThatThrownBy(() -> Tokens.of(jwt(method, null, privateKey), () -> NOW_MILLIS))
          .hasMessageContaining("not a key for " + method);
    }
  }

  /** An identity provider issues tokens for other services, too, which must not use them here. */
  @Test
  void externalTokenNeedsTheIssuersKeyAndTheRightAudience() throws Exception {
    Path keys =
        Files.writeString(directory.resolve("keys.json"), new JWKSet(rsaKey).toString(true));
    Tokens tokens =
        Tokens.of(
            new TokenSettings(null, null, null, keys, "sub", "leasehold", TTL_MILLIS),
            () -> NOW_MILLIS);
    AuthState auth = enabled("secret");
    Tokens.Token read = tokens.read(issued(rsaKey, "leasehold"), auth);
    assertThat(read).isNotNull();
    assertThat(read.user()).isEqualTo("ann");
    assertThat(tokens.read(issued(rsaKey, "wiki"), auth)).isNull();
    assertThat(tokens.read(issued(rsaKey, null), auth)).isNull();
    RSAKey stranger = new RSAKeyGenerator(2048).keyID("1").generate();
    assertThat(tokens.read(issued(stranger, "leasehold"), auth)).isNull();
    assertThat(tokens.issue("ann", auth, NOW_MILLIS)).isNull();
  }

  private static String issued(RSAKey key, @Nullable String audience) throws Exception {
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(),
            new JWTClaimsSet.Builder()
                .subject("ann")
                .audience(audience)
                .expirationTime(Date.from(Instant.ofEpochMilli(NOW_MILLIS + TTL_MILLIS)))
                .build());
    token.sign(new RSASSASigner(key));
    return token.serialize();
  }

  @Test
  void unsignedTokenIsRejected() throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    Tokens tokens = Tokens.of(jwt("HS256", null, secret), () -> NOW_MILLIS);
    Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
    String unsigned =
        encoder.encodeToString("{\"alg\":\"none\"}".getBytes(StandardCharsets.UTF_8))
            + "."
            + encoder.encodeToString(
                "{\"username\":\"root\",\"exp\":9999999999}".getBytes(StandardCharsets.UTF_8))
            + ".";
    assertThat(tokens.read(unsigned, enabled("secret"))).isNull();
  }

  @Test
  void aFileWithoutItsKeyIsNamed() {
    Path missing = directory.resolve("missing.pem");
    assertThatThrownBy(() -> Tokens.of(jwt("RS256", missing, null), () -> NOW_MILLIS))
        .isInstanceOf(KeyFileException.class)
        .hasMessageContaining("missing.pem");
  }
}

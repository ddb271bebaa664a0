package io.leasehold.server.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.leasehold.core.auth.AuthState;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.config.TokenSettings;
import java.security.Key;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs and verifies JSON web tokens, of this cluster or of an external issuer. Caches verified
 * tokens, since verification takes longer than most requests.
 */
final class JwtTokens implements Tokens {
  private static final Logger LOG = LoggerFactory.getLogger(JwtTokens.class);

  private static final String REVISION_CLAIM = "revision";

  /** For a token without a revision: no password change invalidates it. */
  private static final long NO_REVISION = Long.MAX_VALUE;

  /** Tolerated clock skew between machines. */
  private static final long SKEW_MILLIS = 60_000;

  private static final int VERIFIED_MAX = 10_000;

  private final JwtKeys keys;
  private final String userClaim;
  private final @Nullable String audience;
  private final long ttlMillis;
  private final WallClock clock;
  private final DefaultJWSVerifierFactory verifiers = new DefaultJWSVerifierFactory();
  private volatile ConcurrentHashMap<String, Token> verified = new ConcurrentHashMap<>();

  /**
   * @throws KeyFileException if a file lacks the expected keys
   */
  JwtTokens(TokenSettings settings, WallClock clock) throws KeyFileException {
    this.keys = new JwtKeys(settings);
    this.userClaim = settings.userClaim();
    this.audience = settings.audience();
    this.ttlMillis = settings.ttlMillis();
    this.clock = clock;
  }

  @Override
  public void refresh() {
    if (keys.refresh()) {
      // A thread still verifying with the old keys caches its result in the old map.
      verified = new ConcurrentHashMap<>();
      LOG.info("loaded the token issuer's new keys");
    }
  }

  @Override
  public @Nullable String issue(String user, AuthState auth, long nowMillis) {
    JWSSigner signer = keys.signer();
    JWSAlgorithm algorithm = keys.algorithm();
    if (signer == null || algorithm == null) {
      return null;
    }
    SignedJWT token =
        new SignedJWT(
            new JWSHeader(algorithm),
            new JWTClaimsSet.Builder()
                .claim(userClaim, user)
                .claim(REVISION_CLAIM, auth.revision())
                .audience(audience)
                .expirationTime(Date.from(Instant.ofEpochMilli(nowMillis + ttlMillis)))
                .build());
    try {
      token.sign(signer);
    } catch (JOSEException e) {
      LOG.error("a token cannot be signed", e);
      return null;
    }
    return token.serialize();
  }

  @Override
  public @Nullable Token read(String token, AuthState auth) {
    ConcurrentHashMap<String, Token> results = verified;
    Token known = results.get(token);
    if (known != null) {
      return known;
    }
    Token read = verify(token);
    if (read != null) {
      if (results.size() >= VERIFIED_MAX) {
        results.clear();
      }
      results.put(token, read);
    }
    return read;
  }

  private @Nullable Token verify(String token) {
    try {
      SignedJWT jwt = SignedJWT.parse(token);
      if (!isGenuine(jwt)) {
        return null;
      }
      JWTClaimsSet claims = jwt.getJWTClaimsSet();
      String user = claims.getStringClaim(userClaim);
      Date expires = claims.getExpirationTime();
      Date begins = claims.getNotBeforeTime();
      boolean isEarly =
          begins != null && begins.toInstant().toEpochMilli() > clock.millis() + SKEW_MILLIS;
      boolean isForOthers = audience != null && !claims.getAudience().contains(audience);
      if (user == null || user.isEmpty() || expires == null || isEarly || isForOthers) {
        return null;
      }
      Long revision = claims.getLongClaim(REVISION_CLAIM);
      return new Token(
          user, revision == null ? NO_REVISION : revision, expires.toInstant().toEpochMilli());
    } catch (ParseException | IllegalArgumentException e) {
      LOG.debug("not a JSON web token", e);
      return null;
    }
  }

  private boolean isGenuine(SignedJWT jwt) {
    for (Key key : keys.candidates(jwt.getHeader())) {
      try {
        if (jwt.verify(verifiers.createJWSVerifier(jwt.getHeader(), key))) {
          return true;
        }
      } catch (JOSEException e) {
        LOG.debug("a key does not fit a token", e);
      }
    }
    return false;
  }

  @Override
  public long ttlMillis() {
    return ttlMillis;
  }
}

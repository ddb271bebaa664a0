package io.leasehold.server.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Holds the settings for signing and verifying auth tokens.
 *
 * @param signMethod of JSON web tokens, such as RS256; null when tokens are signed with the
 *     cluster's own secret, or with an issuer's keys, which specify their own method
 * @param publicKey PEM file to verify with
 * @param privateKey PEM file to sign with, or the secret of an HMAC
 * @param issuerKeys file with the JSON web key set of an external issuer
 * @param userClaim names the user in a JSON web token
 * @param audience required audience of a JSON web token; null accepts any
 * @param ttlMillis TTL of tokens issued here
 */
public record TokenSettings(
    @Nullable String signMethod,
    @Nullable Path publicKey,
    @Nullable Path privateKey,
    @Nullable Path issuerKeys,
    String userClaim,
    @Nullable String audience,
    long ttlMillis) {

  /** Returns the settings of tokens that are signed with the cluster's own secret. */
  public static TokenSettings simple(long ttlMillis) {
    return new TokenSettings(null, null, null, null, "", null, ttlMillis);
  }

  /** Returns whether tokens are signed with the cluster's own secret. */
  public boolean isSimple() {
    return signMethod == null && issuerKeys == null;
  }
}

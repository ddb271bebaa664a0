package io.leasehold.server.auth;

import io.leasehold.core.auth.AuthState;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.config.TokenSettings;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies auth tokens. Any thread. Tokens are not stored, so every member accepts those
 * of all others, even after restarts.
 */
public interface Tokens {
  /** The claims of a verified token. */
  record Token(String user, long authRevision, long expiresMillis) {}

  /**
   * Returns the implementation that the settings select.
   *
   * @throws KeyFileException if a file lacks the expected keys
   */
  static Tokens of(TokenSettings settings, WallClock clock) throws KeyFileException {
    return settings.isSimple()
        ? new SimpleTokens(settings.ttlMillis())
        : new JwtTokens(settings, clock);
  }

  /**
   * Returns a token for a user who has just logged in; null when this member can only verify
   * tokens.
   *
   * @param nowMillis wall-clock time
   */
  @Nullable String issue(String user, AuthState auth, long nowMillis);

  /** Returns a token's claims, even if it has expired; null if it is not authentic. */
  @Nullable Token read(String token, AuthState auth);

  /** Reloads externally changed files from disk. */
  default void refresh() {}

  /** Returns the TTL of a token. */
  long ttlMillis();
}

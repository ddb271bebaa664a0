package io.leasehold.server.auth;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.User;
import io.leasehold.raft.time.WallClock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the sender of a request by its token, or else by the certificate of its connection.
 * Any thread; nothing blocks.
 */
public final class Authenticator {
  private static final String BEARER = "Bearer ";

  private final Supplier<AuthState> auth;
  private final Tokens tokens;
  private final CertificateUsers certificates;
  private final WallClock clock;

  public Authenticator(
      Supplier<AuthState> auth, Tokens tokens, CertificateUsers certificates, WallClock clock) {
    this.auth = auth;
    this.tokens = tokens;
    this.certificates = certificates;
    this.clock = clock;
  }

  /** Returns the TTL of this member's tokens. */
  public long tokenTtlMillis() {
    return tokens.ttlMillis();
  }

  /**
   * Returns the caller of a request; null if its token is invalid.
   *
   * @param call gRPC attributes of the call and its connection
   * @param token null if the request has none
   * @param takesExpired whether to accept an expired token: clients do not refresh the tokens of
   *     renewal streams
   */
  public @Nullable Caller find(Attributes call, @Nullable String token, boolean takesExpired) {
    return find(
        Caller.addressOf(call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
        () -> certificates.userOf(call),
        token,
        takesExpired);
  }

  /** Returns the caller of a renewal stream that bypasses gRPC; null if its token is invalid. */
  public @Nullable Caller ofRenewals(Channel connection, @Nullable String token) {
    return find(
        Caller.addressOf(connection.remoteAddress()),
        () -> certificates.userOf(connection),
        token,
        true);
  }

  private @Nullable Caller find(
      String address,
      Supplier<String> certificateUser,
      @Nullable String token,
      boolean takesExpired) {
    AuthState state = auth.get();
    if (state.mode() == AuthMode.OFF) {
      return Caller.notAsked(address);
    }
    if (token == null || token.isEmpty()) {
      String user = certificateUser.get();
      return user.isEmpty() && state.mode() == AuthMode.REPORT_ONLY
          ? Caller.notAsked(address)
          : Caller.of(user, address);
    }
    Tokens.Token read = tokens.read(withoutScheme(token), state);
    User user = read == null ? null : state.user(read.user());
    if (read != null && user != null && isGood(read, user, takesExpired)) {
      return Caller.loggedIn(user, address);
    }
    return state.mode() == AuthMode.REPORT_ONLY ? Caller.notAsked(address) : null;
  }

  private static String withoutScheme(String header) {
    return header.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? header.substring(BEARER.length()).stripLeading()
        : header;
  }

  private boolean isGood(Tokens.Token token, User user, boolean takesExpired) {
    return token.authRevision() >= user.passwordRevision()
        && (takesExpired || clock.millis() < token.expiresMillis());
  }
}

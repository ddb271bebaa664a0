package io.leasehold.server.auth;

import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.User;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.route.RequestRouter;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Logs users in: checks the password, and issues a token. Writes nothing to the log. Rechecks a
 * refused login after a read barrier, since the user or password may just have been set through
 * another member. Any thread.
 */
final class Logins {
  private final Supplier<AuthState> auth;
  private final RequestRouter router;
  private final Passwords passwords;
  private final Tokens tokens;
  private final WallClock clock;

  Logins(
      Supplier<AuthState> auth,
      RequestRouter router,
      Passwords passwords,
      Tokens tokens,
      WallClock clock) {
    this.auth = auth;
    this.router = router;
    this.passwords = passwords;
    this.tokens = tokens;
    this.clock = clock;
  }

  /** Logs a user in and passes on the token, or responds with an error. */
  void logIn(
      String name, String password, String address, UnaryAnswer<?> answer, Consumer<String> token) {
    AuthState known = auth.get();
    attempt(
        known,
        name,
        password,
        address,
        token,
        refusal -> {
          if (refusal == EtcdError.AUTH_FAILED || refusal == EtcdError.AUTH_NOT_ENABLED) {
            router.readBarrier(
                () -> lookAgain(known, refusal, name, password, address, answer, token),
                answer::failRouting);
          } else {
            answer.refuse(refusal);
          }
        });
  }

  private void lookAgain(
      AuthState before,
      EtcdError refusal,
      String name,
      String password,
      String address,
      UnaryAnswer<?> answer,
      Consumer<String> token) {
    AuthState now = auth.get();
    if (now.mode() == before.mode() && Objects.equals(now.user(name), before.user(name))) {
      answer.refuse(refusal);
    } else {
      attempt(now, name, password, address, token, answer::refuse);
    }
  }

  private void attempt(
      AuthState state,
      String name,
      String password,
      String address,
      Consumer<String> token,
      Consumer<EtcdError> refused) {
    if (state.mode() == AuthMode.OFF) {
      refused.accept(EtcdError.AUTH_NOT_ENABLED);
      return;
    }
    User user = state.user(name);
    passwords.check(
        name,
        user,
        password,
        address,
        verdict -> {
          switch (verdict) {
            case RIGHT -> issue(state, name, token, refused);
            case WRONG -> refused.accept(EtcdError.AUTH_FAILED);
            case TOO_MANY_WRONG -> refused.accept(EtcdError.TOO_MANY_WRONG_PASSWORDS);
            case OVERLOADED -> refused.accept(EtcdError.TOO_MANY_REQUESTS);
          }
        });
  }

  /**
   * The token records the state in which the password was verified: a later password invalidates
   * it.
   */
  private void issue(
      AuthState state, String name, Consumer<String> token, Consumer<EtcdError> refused) {
    String issued = tokens.issue(name, state, clock.millis());
    if (issued == null) {
      refused.accept(EtcdError.NO_TOKENS_HERE);
    } else {
      token.accept(issued);
    }
  }
}

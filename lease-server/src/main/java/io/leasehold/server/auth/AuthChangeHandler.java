package io.leasehold.server.auth;

import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthResult;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Proposes changes of users, roles and limits, and answers the client with the result or etcd's
 * error. Any thread.
 */
final class AuthChangeHandler {
  private final ReplicatedState state;
  private final RequestRouter router;
  private final ResponseHeaders headers;

  AuthChangeHandler(ReplicatedState state, RequestRouter router, ResponseHeaders headers) {
    this.state = state;
    this.router = router;
    this.headers = headers;
  }

  /**
   * Proposes a change.
   *
   * @param response builds the response on success
   */
  <T> void change(
      Caller caller,
      AuthChange change,
      UnaryAnswer<T> answer,
      Function<ResponseHeader, T> response) {
    Reply<Outcome> reply =
        answer.whenApplied(
            outcome -> {
              EtcdError error = errorOf(((Outcome.AuthAnswered) outcome).result());
              if (error == null) {
                answer.send(response.apply(headers.current()));
              } else {
                answer.refuse(error);
              }
            });
    router.propose(caller.identity(), new Command.ChangeAuth(change), reply);
  }

  /** Continues if a user exists, and refuses the request otherwise. */
  void requireUser(String user, UnaryAnswer<?> answer, Runnable next) {
    // The user may just have been added through another member.
    router.readBarrier(
        () -> {
          if (state.auth().user(user) == null) {
            answer.refuse(EtcdError.USER_NOT_FOUND);
          } else {
            next.run();
          }
        },
        answer::failRouting);
  }

  private static @Nullable EtcdError errorOf(AuthResult result) {
    return switch (result) {
      case DONE, UNCHANGED -> null;
      case NO_ROOT_USER -> EtcdError.NO_ROOT_USER;
      case NO_ROOT_ROLE -> EtcdError.NO_ROOT_ROLE;
      case NO_USER_NAME -> EtcdError.EMPTY_USER_NAME;
      case NO_ROLE_NAME -> EtcdError.EMPTY_ROLE_NAME;
      case USER_EXISTS -> EtcdError.USER_EXISTS;
      case USER_NOT_FOUND -> EtcdError.USER_NOT_FOUND;
      case ROLE_EXISTS -> EtcdError.ROLE_EXISTS;
      case ROLE_NOT_FOUND -> EtcdError.ROLE_NOT_FOUND;
      case ROLE_NOT_GRANTED -> EtcdError.ROLE_NOT_GRANTED;
      case PERMISSION_NOT_GRANTED -> EtcdError.PERMISSION_NOT_GRANTED;
      case INVALID -> EtcdError.INVALID_AUTH_MANAGEMENT;
    };
  }
}

package io.leasehold.server.auth;

import io.grpc.BindableService;
import io.leasehold.raft.Environment;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.route.RequestRouter;
import java.util.List;
import java.util.concurrent.Executor;

/** Creates the gRPC services for login and for managing users, roles and limits. */
public final class UserServices {
  private UserServices() {}

  /**
   * Returns the services.
   *
   * @param bcryptCost cost of password hashes, as a power of two
   * @param passwordThreads run tasks of about 100 ms; reject tasks when overloaded
   */
  public static List<BindableService> of(
      ReplicatedState state,
      RequestRouter router,
      Tokens tokens,
      int bcryptCost,
      ResponseHeaders headers,
      Environment environment,
      Executor passwordThreads) {
    AuthChangeHandler changes = new AuthChangeHandler(state, router, headers);
    Passwords passwords =
        new Passwords(bcryptCost, environment.clock(), environment.random(), passwordThreads);
    Logins logins = new Logins(state::auth, router, passwords, tokens, environment.wallClock());
    return List.of(
        new AuthService(
            state::auth, router, changes, logins, passwords, headers, environment.random()),
        new RightsService(state::auth, changes, headers, environment.random()));
  }
}

package io.leasehold.server.auth;

import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.Role;
import io.leasehold.core.auth.User;
import io.leasehold.core.command.Command;
import io.leasehold.raft.Environment;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the user root and enables authentication in a cluster that no client has used yet. Several
 * members may do so at once, since each change takes effect only once. Single-use; one step at a
 * time, on any thread.
 */
public final class AuthBootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(AuthBootstrap.class);

  private static final long EMPTY_REVISION = 1;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final ReplicatedState state;
  private final RequestRouter router;
  private final Environment environment;
  private final Passwords passwords;
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  /**
   * @param bcryptCost cost of the password's hash, as a power of two
   */
  public AuthBootstrap(
      ReplicatedState state, RequestRouter router, Environment environment, int bcryptCost) {
    this.state = state;
    this.router = router;
    this.environment = environment;
    this.passwords =
        new Passwords(bcryptCost, environment.clock(), environment.random(), Runnable::run);
  }

  /**
   * Blocks until authentication is enabled, however long the cluster has no leader.
   *
   * @return false if the cluster is in use without authentication, which would cut its clients off
   */
  public boolean enable(String rootPassword) {
    if (isEnabled()) {
      return true;
    }
    attempt(changes(rootPassword));
    return result.join();
  }

  private void attempt(List<AuthChange> changes) {
    Runnable retry = () -> router.later(() -> attempt(changes), RETRY_NANOS);
    // Read before the barrier: clients may follow another member's bootstrap at once.
    boolean wasUsed = isUsed();
    router.readBarrier(
        () -> {
          if (isEnabled() || wasUsed) {
            result.complete(isEnabled());
          } else if (isUsed()) {
            retry.run();
          } else {
            LOG.info("adding the user root, and enabling authentication");
            propose(changes, retry);
          }
        },
        failure -> retry.run());
  }

  private boolean isEnabled() {
    return state.auth().mode() == AuthMode.ON;
  }

  private boolean isUsed() {
    return state.revision() > EMPTY_REVISION || state.leases().size() > 0;
  }

  private List<AuthChange> changes(String rootPassword) {
    return List.of(
        new AuthChange.AddUser(User.ROOT, passwords.hashNow(rootPassword)),
        new AuthChange.AddRole(Role.ROOT),
        new AuthChange.GrantRole(User.ROOT, Role.ROOT),
        new AuthChange.Enable(AuthMode.ON, AuthService.newTokenKey(environment.random())));
  }

  /** Ignores the outcomes: a lost change leaves authentication off, and all are repeated. */
  private void propose(List<AuthChange> changes, Runnable done) {
    if (changes.isEmpty()) {
      done.run();
      return;
    }
    router.propose(
        Caller.UNKNOWN.identity(),
        new Command.ChangeAuth(changes.get(0)),
        Reply.of(
            outcome -> propose(changes.subList(1, changes.size()), done), failure -> done.run()));
  }
}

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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the user root and enables authentication in a cluster that no client has used yet. Several
 * members may do so at once, since each change takes effect only once. Blocks the starting thread.
 */
public final class AuthBootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(AuthBootstrap.class);

  private static final long EMPTY_REVISION = 1;
  private static final long RETRY_MILLIS = 100;

  private final ReplicatedState state;
  private final RequestRouter router;
  private final Environment environment;
  private final Passwords passwords;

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
   * Waits until authentication is enabled, however long the cluster has no leader.
   *
   * @return false if the cluster is in use without authentication, which would cut its clients off
   */
  public boolean enable(String rootPassword) throws InterruptedException {
    while (!isEnabled()) {
      // Read before the barrier: clients may follow another member's bootstrap at once.
      boolean wasUsed = isUsed();
      if (catchUp() && !isEnabled()) {
        if (wasUsed) {
          return false;
        } else if (!isUsed()) {
          propose(changes(rootPassword));
        }
      }
      if (!isEnabled()) {
        Thread.sleep(RETRY_MILLIS);
      }
    }
    return true;
  }

  private boolean isEnabled() {
    return state.auth().mode() == AuthMode.ON;
  }

  private boolean isUsed() {
    return state.revision() > EMPTY_REVISION || state.leases().size() > 0;
  }

  private boolean catchUp() {
    CompletableFuture<Boolean> isCurrent = new CompletableFuture<>();
    router.readBarrier(() -> isCurrent.complete(true), failure -> isCurrent.complete(false));
    return isCurrent.join();
  }

  private List<AuthChange> changes(String rootPassword) {
    return List.of(
        new AuthChange.AddUser(User.ROOT, passwords.hashNow(rootPassword)),
        new AuthChange.AddRole(Role.ROOT),
        new AuthChange.GrantRole(User.ROOT, Role.ROOT),
        new AuthChange.Enable(AuthMode.ON, AuthService.newTokenKey(environment.random())));
  }

  /** Ignores the outcomes: a lost change leaves authentication off, and all are repeated. */
  private void propose(List<AuthChange> changes) {
    LOG.info("adding the user root, and enabling authentication");
    for (AuthChange change : changes) {
      CompletableFuture<Boolean> isApplied = new CompletableFuture<>();
      router.propose(
          Caller.UNKNOWN.identity(),
          new Command.ChangeAuth(change),
          Reply.of(outcome -> isApplied.complete(true), failure -> isApplied.complete(false)));
      if (!isApplied.join()) {
        return;
      }
    }
  }
}

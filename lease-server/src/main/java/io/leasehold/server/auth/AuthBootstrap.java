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
import java.util.function.BooleanSupplier;

/**
 * Adds the user root and enables authentication in a cluster that no client has used yet. Several
 * members may do so at once, since each change takes effect only once. One step at a time, on any
 * thread.
 */
public final class AuthBootstrap {
  private static final long EMPTY_REVISION = 1;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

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
   * Blocks until authentication is enabled, however long the cluster has no leader. Leaves a
   * cluster that is in use unchanged, since authentication would cut its clients off.
   *
   * @return false if the user root exists with another password; nothing is changed then
   */
  public boolean enable(String rootPassword) {
    repeat(
        List.of(new AuthChange.AddUser(User.ROOT, passwords.hashNow(rootPassword))),
        () -> state.auth().user(User.ROOT) != null);
    User root = state.auth().user(User.ROOT);
    if (root == null) {
      return true;
    }
    if (!passwords.isRight(root, rootPassword)) {
      return false;
    }
    repeat(
        List.of(
            new AuthChange.AddRole(Role.ROOT),
            new AuthChange.GrantRole(User.ROOT, Role.ROOT),
            new AuthChange.Enable(AuthMode.ON, AuthService.newTokenKey(environment.random()))),
        this::isEnabled);
    return true;
  }

  /** Proposes the changes until they have taken effect, or the cluster is in use. Blocks. */
  private void repeat(List<AuthChange> changes, BooleanSupplier isDone) {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    attempt(changes, isDone, () -> end.complete(true));
    end.join();
  }

  private void attempt(List<AuthChange> changes, BooleanSupplier isDone, Runnable end) {
    Runnable retry = () -> router.later(() -> attempt(changes, isDone, end), RETRY_NANOS);
    router.readBarrier(
        () -> {
          if (isUsed() || isDone.getAsBoolean()) {
            end.run();
          } else {
            propose(changes, retry);
          }
        },
        failure -> retry.run());
  }

  /** Returns whether authentication is enabled, or a client has written to the cluster. */
  public boolean isEnabledOrUsed() {
    return isEnabled() || isUsed();
  }

  private boolean isEnabled() {
    return state.auth().mode() == AuthMode.ON;
  }

  private boolean isUsed() {
    return state.revision() > EMPTY_REVISION || state.leases().size() > 0;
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

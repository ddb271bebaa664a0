package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.Bytes;
import io.leasehold.client.DistributedLock;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.RefusedException;
import io.leasehold.client.Session;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.LoopbackCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests holders and waiters whose token, permission or password ends. Each user has one lock. */
@Tag("long")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings({"LockNotBeforeTry", "NullAway.Init"}) // locks end with their clients
final class LocksOfUsersIT {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final Duration TOKEN_TTL = Duration.ofSeconds(4);

  @TempDir static Path home;
  @AutoClose private static LoopbackCluster cluster;

  @AutoClose private final LeaseClient root = clientOf("root");

  @BeforeAll
  static void startCluster() {
    Etcdctl.assumeInstalled();
    cluster = LoopbackCluster.start(home, "384m", 1, "--auth-token-ttl=" + TOKEN_TTL.toSeconds());
    asRoot("user add root:secret", "user grant-role root root", "auth enable");
  }

  private static void asRoot(String... commands) {
    for (String command : commands) {
      String line = "--user=root:secret --dial-timeout=30s --command-timeout=30s " + command;
      Etcdctl.output(cluster.endpoints(), line.split(" ", -1));
    }
  }

  private static LeaseClient clientOf(String user) {
    return LeaseClient.builder(cluster.endpoints()).user(user, "secret").build();
  }

  /** Adds a user who may use the keys that begin with its name. */
  private static LeaseClient newUser(String name) {
    asRoot(
        "user add " + name + ":secret",
        "role add " + name,
        "user grant-role " + name + " " + name,
        "role grant-permission --prefix " + name + " readwrite " + name);
    return clientOf(name);
  }

  private static Hold take(LeaseClient client, String name) throws InterruptedException {
    return client.tryHold(name, Duration.ZERO, SOON).orElseThrow();
  }

  private void awaitQueue(String name, int size) {
    Read queue = Read.of(KeyRange.prefix(Bytes.of(name + "/")));
    Conditions.await(size + " keys", SOON, () -> root.keys().read(queue).entries().size() == size);
  }

  /** Queues a session behind the holder; the result is its fencing token. */
  private FutureTask<Long> waiter(Session session, String name) {
    DistributedLock lock = session.lock(name);
    FutureTask<Long> waiter = new FutureTask<>(() -> lock.runWhileHeld(Hold::fencingToken));
    new Thread(waiter).start();
    awaitQueue(name, 2);
    return waiter;
  }

  @Test
  void anExpiredTokenCostsNoLockAndNoPositionEvenOnANewStream() throws Exception {
    try (LeaseClient user = newUser("expiring")) {
      Hold hold = take(user, "expiring");
      FutureTask<Long> waiter = waiter(user.openSession(SOON), "expiring");
      long revision = root.keys().put(Bytes.of("later"), Bytes.of(""));

      Conditions.letPass(TOKEN_TTL);
      assertThat(take(user, "expiring-too").release()).isTrue();
      cluster.member(0).kill();
      cluster.member(0).start();
      assertThat(user.tryHold("expiring-too", SOON, SOON).orElseThrow().release()).isTrue();

      assertThat(waiter.isDone()).isFalse();
      assertThat(hold.release()).isTrue();
      assertThat(waiter.get()).isLessThan(revision);
    }
  }

  @Test
  void aWaiterWithoutPermissionIsRefusedAndLeavesTheQueueOnceItMay() throws Exception {
    try (LeaseClient user = newUser("denied")) {
      Session session = user.openSession(SOON);
      Hold hold = take(root, "denied");
      FutureTask<Long> waiter = waiter(session, "denied");
      Hold kept = take(user, "denied-too");

      asRoot("user revoke-role denied denied");
      hold.close();

      assertThatThrownBy(waiter::get).hasCauseInstanceOf(RefusedException.class);
      assertThatThrownBy(session.lock("denied")::lock).hasMessageContaining("permission denied");
      assertThatThrownBy(() -> take(user, "denied-new")).hasMessageContaining("permission denied");
      asRoot("user grant-role denied denied");
      awaitQueue("denied", 0);
      assertThat(kept.release()).isTrue();
    }
  }

  @Test
  void aNewPasswordFailsTheNextRequestAndAllWaitersButEndsNoHold() throws Exception {
    try (LeaseClient user = newUser("changed")) {
      Session session = user.openSession(SOON);
      Hold hold = take(user, "changed");
      FutureTask<Long> waiter = waiter(session, "changed");

      Etcdctl.runWithInput(
          cluster.endpoints(),
          "other\n",
          "--user=root:secret --interactive=false user passwd changed".split(" ", -1));

      DistributedLock next = session.lock("changed-too");
      for (Runnable request : List.<Runnable>of(next::lock, next::tryLock, next::lock)) {
        assertThatThrownBy(request::run).hasMessageContaining("authentication failed");
      }
      assertThatThrownBy(waiter::get).hasCauseInstanceOf(RefusedException.class);
      assertThat(hold.isHeld()).isTrue();
      awaitQueue("changed-too", 0);
    }
  }
}

package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LockOptions;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows busy Java clients to each new leader, while they contend for one lock through leader
 * faults.
 */
@Timeout(300)
@Tag("tools")
final class BusyClientsIT {
  private static final Duration TTL = Duration.ofMinutes(1);

  @AutoClose private static LoopbackCluster cluster;

  private final AtomicLong lastToken = new AtomicLong();

  @BeforeAll
  static void start(@TempDir Path home) {
    cluster = LoopbackCluster.start(home);
  }

  @Test
  void clientsFollowTheLeaderThroughAKillAndAFreezeAndKeepTheirLocks() throws Exception {
    try (BusyClient first = new BusyClient();
        BusyClient second = new BusyClient()) {
      Hold kept = first.client.tryHold("kept", SOON, TTL).orElseThrow();
      var waiter =
          second.client.withLockAsync(
              "kept",
              LockOptions.defaults().ttl(TTL),
              hold -> CompletableFuture.completedFuture(hold.fencingToken()));
      ConformanceIT.awaitKeys(first.client, "kept", 2);
      long laterToken = first.client.callWithLock("later", Hold::fencingToken);
      Runnable awaitMoves = () -> List.of(first, second).forEach(BusyClient::awaitAtLeader);

      awaitMoves.run();
      MemberProcess killed = cluster.leader();
      killed.kill();
      cluster.startAgain(killed);
      awaitMoves.run();

      MemberProcess frozen = cluster.leader();
      frozen.freeze();
      try {
        first.awaitLocks();
      } finally {
        frozen.thaw();
      }
      cluster.awaitReady();
      awaitMoves.run();

      assertThat(kept.release()).isTrue();
      assertThat(waiter.get()).as("the waiter's position").isLessThan(laterToken);
    }
  }

  /**
   * Takes the shared lock on one thread and a free lock on two more, through relays that count
   * bytes.
   */
  private final class BusyClient implements AutoCloseable {
    final Tap tap = new Tap(cluster.members());
    final LeaseClient client;
    private final AtomicLong locks = new AtomicLong();
    private final CompletableFuture<Void> load;
    private volatile boolean isClosed;

    BusyClient() {
      client = LeaseClient.builder(tap.endpoints()).discoverMembers(false).build();
      List<String> names = List.of("shared", "a-" + tap.endpoints(), "b-" + tap.endpoints());
      load =
          CompletableFuture.runAsync(
              () -> Parallel.each(names, this::lockUntilClosed), task -> new Thread(task).start());
    }

    private void lockUntilClosed(String name) throws InterruptedException {
      while (!isClosed) {
        client.withLock(
            name,
            LockOptions.defaults().ttl(TTL),
            hold -> {
              if (name.equals("shared")) {
                assertAlone(hold);
              }
            });
        locks.incrementAndGet();
      }
    }

    private void assertAlone(Hold hold) {
      assertThat(lastToken.getAndSet(hold.fencingToken())).isLessThan(hold.fencingToken());
      Conditions.letPass(Duration.ofMillis(20));
      assertThat(lastToken).hasValue(hold.fencingToken());
    }

    void awaitLocks() {
      long enough = locks.get() + 50;
      Conditions.await("more locks", SOON, () -> locks.get() >= enough);
    }

    /** Returns the member that gets most of the bytes of the next locks. */
    MemberProcess member() {
      Map<MemberProcess, Long> before =
          cluster.members().stream().collect(Collectors.toMap(it -> it, tap::bytesMoved));
      awaitLocks();
      return Collections.max(
          cluster.members(), Comparator.comparingLong(it -> tap.bytesMoved(it) - before.get(it)));
    }

    void awaitAtLeader() {
      Conditions.await("the locks go to the leader", SOON, () -> member().equals(cluster.leader()));
    }

    @Override
    public void close() {
      isClosed = true;
      try (tap;
          client) {
        load.join();
      }
    }
  }
}

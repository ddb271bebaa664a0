package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.cli.CommandResult;
import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LossReason;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.Partitions;
import io.leasehold.client.RefusedException;
import io.leasehold.harness.Background;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests locks and partitions through restarts, lost responses and slow consumers, with a real
 * member.
 */
@Timeout(120)
@Tag("tools")
@SuppressWarnings("NullAway.Init")
final class ClientRecoveryIT {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final Duration SHORT_TTL = Duration.ofSeconds(3);
  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir static Path home;
  @AutoClose private static LoopbackCluster cluster;

  private volatile boolean dropsResponses;

  @AutoClose private final TcpRelay relay = new TcpRelay(new HostPort("127.0.0.1", 0), Lossy::new);

  @AutoClose
  private final LeaseClient root =
      LeaseClient.builder(cluster.endpoints()).user("root", "secret").build();

  @AutoClose
  private final LeaseClient client =
      LeaseClient.builder("127.0.0.1:" + relay.port())
          .user("app", "secret")
          .discoverMembers(false)
          .build();

  private final class Lossy implements TcpRelay.Filter {
    @Override
    public HostPort target() {
      return cluster.member(0).machine().client();
    }

    @Override
    public boolean passes(boolean isFromCaller, byte[] bytes, int length) {
      return isFromCaller || !dropsResponses;
    }
  }

  @BeforeAll
  static void startCluster() throws InterruptedException {
    cluster = LoopbackCluster.start(home, "256m", 1);
    for (String line :
        List.of(
            "user add root:secret",
            "user grant-role root root",
            "user add app:secret",
            "role add app",
            "user grant-role app app",
            "role grant-permission --prefix app readwrite a/",
            "limit set user-watchers app 20",
            "auth enable")) {
      leasectl(line);
    }
  }

  private static String leasectl(String line) throws InterruptedException {
    CommandResult result =
        CommandResult.at(
            cluster.endpoints(),
            ("--user=root:secret --command-timeout=30s " + line).split(" ", -1));
    assertThat(result.code()).as("%s", result).isZero();
    return result.out();
  }

  private void heal() {
    dropsResponses = false;
    relay.disconnect(all -> true);
  }

  private long count(String prefix) {
    return root.keys().read(Read.of(KeyRange.prefix(Bytes.of(prefix)))).count();
  }

  @Test
  void moreLocksThanWatchersAreFollowedAfterARestart() throws Exception {
    List<Hold> holds = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      holds.add(client.tryHold("a/many/" + i, SOON, LONG).orElseThrow());
    }
    cluster.member(0).kill();
    cluster.member(0).start();

    client.tryHold("a/reconnected", LONG, LONG).orElseThrow().close();

    assertThat(root.breakLock("a/many/29")).isTrue();
    assertThat(holds.get(29).lost()).succeedsWithin(SOON).isEqualTo(LossReason.REVOKED);
    // Only a lock that is followed, and not just polled, learns of this.
    var unused = root.handOver("a/many/28").request();
    assertThat(holds.get(28).handOverRequested()).succeedsWithin(SOON);
  }

  @Test
  void aWaitStartsOverWhenItsLeaseEndedBeforeAnyResponseCame() throws Exception {
    client.tryHold("a/free", SOON, LONG).orElseThrow().close();
    dropsResponses = true;
    var taking = Background.call(() -> client.tryHold("a/free", LONG, SHORT_TTL));
    Conditions.await("the key is created", SOON, () -> count("a/free/") == 1);
    Conditions.await("its lease expires", SOON, () -> count("a/free/") == 0);
    heal();
    assertThat(taking.get()).isPresent();
  }

  @Test
  void aStuckConsumerBlocksOnlyItsOwnPartition() {
    CompletableFuture<Void> read = new CompletableFuture<>();
    AtomicInteger started = new AtomicInteger();
    Partitions partitions =
        client.partitions(
            "a/stuck",
            16,
            SHORT_TTL,
            (number, hold) -> {
              started.incrementAndGet();
              if (number == 7) {
                read.join();
              }
              hold.handOverRequested().get();
            });
    Conditions.await("all are served", SOON, () -> started.get() >= 16);
    dropsResponses = true;
    Conditions.await("the lease is lost", SOON, () -> partitions.owned().isEmpty());
    heal();
    Conditions.await("the others are served", SOON, () -> partitions.owned().size() == 15);
    assertThat(partitions.owned()).doesNotContain(7);
    read.complete(null);
    Conditions.await("all are served again", SOON, () -> partitions.owned().size() == 16);
  }

  @Test
  void anotherNumberOfPartitionsIsRefusedWhileTheLastInstanceFinishes() throws Exception {
    CountDownLatch begun = new CountDownLatch(4);
    CompletableFuture<Void> batch = new CompletableFuture<>();
    Partitions four =
        client.partitions(
            "a/count",
            4,
            LONG,
            (number, hold) -> {
              begun.countDown();
              batch.join();
            });
    begun.await();
    Thread closing = new Thread(four::close);
    closing.start();
    Conditions.await("it has left", SOON, () -> count("a/count/instances/") == 0);

    assertThatThrownBy(() -> root.partitions("a/count", 8, LONG, (number, hold) -> {}))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(four.instance() + " has 4");
    root.partitions("a/count", 4, LONG, (number, hold) -> {}).close();
    batch.complete(null);
    closing.join();
    Conditions.await("nothing is left", SOON, () -> count("a/count/") == 0);
    root.partitions("a/count", 8, LONG, (number, hold) -> {}).close();
  }

  @Test
  void aHolderLearnsALaterDeadlineAndThatItHasMissedIt() throws Exception {
    Hold hold = client.tryHold("a/asked", SOON, SHORT_TTL).orElseThrow();
    var unused = root.handOver("a/asked").request();
    assertThat(hold.handOverRequested().get().within()).isEmpty();
    var unusedLater = root.handOver("a/asked").within(Duration.ofMillis(200)).request();

    assertThat(hold.lost().get()).isEqualTo(LossReason.REVOKED);
    assertThat(hold.handOverRequested().get().within()).contains(Duration.ofMillis(200));
    assertThatThrownBy(hold::requireHeld)
        .hasMessageContaining("missed the deadline of the hand-over");
  }

  @Test
  void whyTellsAReleaseFromADeletionEvenBeforeTheFirstRenewal() throws Exception {
    client.tryHold("a/why", SOON, LONG).orElseThrow().close();
    assertThat(leasectl("why a/why")).contains("released it at").doesNotContain("deleted");
    assertThat(client.tryHold("a/why", SOON, LONG)).isPresent();
    assertThat(client.breakLock("a/why")).isTrue();
    assertThat(leasectl("why a/why")).contains("key was deleted");
  }
}

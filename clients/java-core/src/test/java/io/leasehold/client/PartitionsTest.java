package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import io.leasehold.core.state.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.event.Level;

/** Tests instances that share partitions, on a simulated cluster. */
@Timeout(60)
@ParameterizedClass
@EnumSource(Way.class)
final class PartitionsTest {
  private static final int COUNT = 6;
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration GRACE = Duration.ofSeconds(5);

  @AutoClose private final SimulatedCluster cluster;
  private final List<Partitions> started = new ArrayList<>();
  private final Map<Integer, Hold> consuming = new ConcurrentHashMap<>();
  private final List<Integer> starts = new CopyOnWriteArrayList<>();
  private final List<Integer> overlaps = new CopyOnWriteArrayList<>();

  PartitionsTest(Way way) {
    cluster = new SimulatedCluster(way);
  }

  @AfterEach
  void closeAll() {
    started.forEach(Partitions::close);
    assertThat(overlaps).as("partitions with two consumers").isEmpty();
    assertThat(consuming).isEmpty();
  }

  private void consume(int partition, Hold hold) throws Exception {
    starts.add(partition);
    if (consuming.put(partition, hold) != null) {
      overlaps.add(partition);
    }
    try {
      HandOverRequest unused = hold.handOverRequested().get();
    } finally {
      consuming.remove(partition);
    }
  }

  private Partitions start(String instance, int count, Duration grace, PartitionConsumer consumer) {
    Partitions mine = Partitions.start(cluster.context, "p", count, TTL, instance, grace, consumer);
    started.add(mine);
    return mine;
  }

  private Partitions start(String instance) {
    return start(instance, COUNT, GRACE, this::consume);
  }

  private void awaitEven(Partitions... all) {
    cluster.passUntil(
        "even shares, without reservations",
        () ->
            consuming.size() == COUNT
                && consuming.values().stream().allMatch(Hold::isHeld)
                && List.of(all).stream().allMatch(one -> one.owned().size() == COUNT / all.length)
                && cluster.queue("p/instances/").stream()
                    .allMatch(key -> key.value().text().equals("partitions=" + COUNT)));
  }

  private KeyEntry key(String instance) {
    return cluster.entry("p/instances/" + instance).orElseThrow();
  }

  @Test
  void aConsumerCannotPutKeysUnderThePrefixOfThePartitions() {
    awaitEven(start("a"));
    Hold hold = consuming.get(0);
    for (String suffix : List.of("offset-0", "partitions/1/offset")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> hold.put("p/" + suffix, "7"))
          .withMessageEndingWith("choose a key such as p.data/" + suffix);
      hold.put("p.data/" + suffix, "7");
    }
    assertThat(cluster.queue("p.data/")).hasSize(2);
  }

  @Test
  void aJoinAndALeaveMoveOnlyTheShareOfThatInstance() {
    Partitions a = start("a");
    Partitions b = start("b");
    awaitEven(a, b);
    starts.clear();
    Partitions c = start("c", COUNT, Duration.ZERO, this::consume);
    awaitEven(a, b, c);
    List<Integer> moved = c.owned();
    assertThat(starts).containsExactlyInAnyOrderElementsOf(moved);
    starts.clear();
    c.close();
    assertThat(c.owned()).isEmpty();
    awaitEven(a, b);
    assertThat(starts).containsExactlyInAnyOrderElementsOf(moved);
  }

  @Test
  void aRestartWithinTheGraceMovesNothingAndALongerAbsenceDoes() {
    Partitions a = start("a");
    Partitions b = start("b");
    awaitEven(a, b);
    List<Integer> before = b.owned();
    starts.clear();
    b.close();
    assertThat(key("b").value().text()).contains("away");
    assertThat(cluster.queue("p/partitions/")).hasSize(COUNT / 2);
    b = start("b");
    awaitEven(a, b);
    assertThat(b.owned()).isEqualTo(before);
    assertThat(starts).containsExactlyInAnyOrderElementsOf(before);
    b.close();
    cluster.pass(GRACE.plusSeconds(1));
    awaitEven(a);
  }

  @Test
  void aConsumerThatIgnoresTheRequestIsInterruptedAndKeepsItsLockUntilItReturns() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    AtomicBoolean isInterrupted = new AtomicBoolean();
    Semaphore mayReturn = new Semaphore(0);
    Partitions a =
        start(
            "a",
            2,
            Duration.ZERO,
            (partition, hold) -> {
              if (partition == 1) {
                consume(partition, hold);
                return;
              }
              try {
                boolean unused = BackgroundCall.beginAndBlock(begun);
              } finally {
                isInterrupted.set(true);
                mayReturn.acquireUninterruptibly();
              }
            });
    begun.await();
    cluster.awaitThat("a consumes both", () -> consuming.containsKey(1));
    BackgroundCall<Boolean> closing = BackgroundCall.run(a::close);
    cluster.awaitThat("a has left", () -> cluster.entry("p/instances/a").isEmpty());
    Partitions b = start("b", 2, Duration.ZERO, this::consume);
    // Once b has taken partition 1, it has also decided about partition 0.
    cluster.awaitThat("b takes the free partition", () -> b.owned().contains(1));
    assertThat(isInterrupted).isFalse();
    cluster.pass(Duration.ofSeconds(1));
    cluster.awaitThat("the interrupt", isInterrupted::get);
    cluster.pass(TTL.multipliedBy(2));
    assertThat(a.owned()).containsExactly(0);
    assertThat(b.owned()).containsExactly(1);
    try (Session other = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW)) {
      assertThat(other.lock("p/partitions/0").tryLock()).isFalse();
    }
    mayReturn.release();
    boolean unused = closing.get();
    cluster.awaitThat("b takes over", () -> b.owned().size() == 2);
  }

  @Test
  void aConsumerThatFailsIsStartedAgainWithTheSameToken() throws Exception {
    BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
    Partitions unused =
        start(
            "a",
            1,
            GRACE,
            (partition, hold) -> {
              tokens.add(Thread.currentThread().isInterrupted() ? -1 : hold.fencingToken());
              Thread.currentThread().interrupt();
              throw new AssertionError("on purpose");
            });
    assertThat(tokens.take()).isEqualTo(tokens.take());
  }

  @Test
  void aSecondProcessOfOneNameWaitsForTheFirst() {
    Partitions first = start("a");
    Partitions b = start("b");
    awaitEven(first, b);
    KeyEntry before = key("a");
    List<Integer> share = first.owned();
    Partitions second = start("a");
    Partitions third = start("a");
    third.close();
    assertThat(key("a")).isEqualTo(before);
    assertThat(second.owned()).isEmpty();
    first.close();
    awaitEven(second, b);
    assertThat(second.owned()).isEqualTo(share);
  }

  @Test
  void anotherCountIsRefusedByNameAndLeavesNothingBehind() {
    cluster.before(Kind.COMMIT, () -> cluster.member.put("p/instances/a", "partitions=6"));
    // The first meets the other instance after it has written its key, the second before.
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> start("b", 8, GRACE, this::consume))
          .isInstanceOf(RefusedException.class)
          .hasMessageStartingWith("instance b expects 8 partitions of p, but instance a has 6");
      assertThat(cluster.queue("p/")).containsExactly(key("a"));
    }
  }

  @Test
  void badArgumentsAreRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> start("a/b"));
    assertThatIllegalArgumentException().isThrownBy(() -> start(""));
    assertThatIllegalArgumentException().isThrownBy(() -> start("a", 0, GRACE, this::consume));
    assertThatIllegalArgumentException().isThrownBy(() -> start("a", 16_385, GRACE, this::consume));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start("a", 1, GRACE.negated(), this::consume));
  }

  @Test
  void anInstanceJoinsAgainAfterAnOutageHasEndedItsLease() {
    Partitions a = start("a");
    awaitEven(a);
    long lost = key("a").leaseId();
    cluster.fallSilent();
    cluster.pass(TTL.plusSeconds(1));
    cluster.awaitThat("the consumers stop", consuming::isEmpty);
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    awaitEven(a);
    assertThat(key("a").leaseId()).isNotEqualTo(lost);
  }

  @Test
  void instancesWhoseLeasesOutliveAnOutageKeepTheirShares() {
    Partitions a = start("a");
    Partitions b = start("b");
    awaitEven(a, b);
    List<Integer> share = b.owned();
    long lost = key("b").leaseId();
    cluster.fallSilent();
    // As a new leader does.
    cluster.member.extendLeases(TTL.multipliedBy(10));
    cluster.pass(TTL.plusSeconds(1));
    cluster.awaitThat("the consumers stop", consuming::isEmpty);
    starts.clear();
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    awaitEven(a, b);
    assertThat(b.owned()).isEqualTo(share);
    assertThat(starts).hasSize(COUNT);
    assertThat(cluster.hasLease(lost)).isFalse();
  }

  @Test
  void instancesEvenOutAfterARestoreToOtherOwners() {
    Partitions a = start("a");
    awaitEven(a);
    MemoryStore backup = cluster.member.backup();
    Partitions b = start("b");
    awaitEven(a, b);
    cluster.restore(backup, 1_000_000);
    cluster.pass(Duration.ofSeconds(1));
    awaitEven(a, b);
    assertThat(cluster.queue("p/partitions/")).hasSize(COUNT);
  }

  @Test
  void refusedPartitionsAreRetriedAFewAtATimeAndAllRecover() {
    cluster.script(Kind.COMMIT).add(Request::serve);
    cluster.always(Kind.COMMIT, Request::refuse);
    Partitions a = start("a", 300, Duration.ZERO, this::consume);
    cluster.awaitThat("all are refused", () -> cluster.asked(Kind.COMMIT) > 300);
    long beginNanos = cluster.time.nanoTime();
    int before = cluster.asked(Kind.COMMIT);
    cluster.passUntil("many are retried", () -> cluster.asked(Kind.COMMIT) > before + 300);
    assertThat(Duration.ofNanos(cluster.time.nanoTime() - beginNanos))
        .isGreaterThan(Duration.ofSeconds(1));
    cluster.script(Kind.COMMIT).clear();
    cluster.passUntil("all are served", () -> a.owned().size() == 300);
    assertThat(RecordedLogs.lines(Level.WARN, "the partitions of p")).hasSize(1);
  }

  @Test
  void aConsumerThatOutlivesItsLockIsNamedOnce() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CompletableFuture<Void> read = new CompletableFuture<>();
    Partitions unused =
        start(
            "a",
            1,
            Duration.ZERO,
            (partition, hold) -> {
              begun.countDown();
              read.join();
            });
    begun.await();
    cluster.member.endLease(key("a").leaseId());
    cluster.pass(TTL);
    read.complete(null);
    assertThat(RecordedLogs.lines(Level.WARN, "thread leasehold-p/partitions/0 ")).hasSize(1);
  }
}

package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request.Kind;
import io.leasehold.client.sim.SimulatedCall;
import io.leasehold.client.sim.SimulatedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests late responses, and single streams that fall silent or end, as they do behind a proxy. */
@Timeout(60)
final class SlowAndSilentCallsTest {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final Duration NOTICE = Duration.ofSeconds(6);
  private static final Duration LATE = Duration.ofSeconds(4);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final SimulatedNetwork network = cluster.network;
  private final List<WatchEvent> events = new CopyOnWriteArrayList<>();

  private CompletableFuture<Optional<Hold>> take(String name, Duration wait) {
    var taking = cluster.takeAsync(name, wait, TTL);
    cluster.settle();
    return taking;
  }

  private static Hold held(CompletableFuture<Optional<Hold>> taking) throws Exception {
    return taking.get(5, TimeUnit.SECONDS).orElseThrow();
  }

  private void watch() {
    Watcher unused =
        cluster
            .context
            .observableKeys()
            .watches()
            .watch(KeyRange.of(Bytes.of("k")), 0, events::add);
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void holderAndWaiterLeaveASilentStream(Way way) throws Exception {
    network.hasLockService = way == Way.SERVICE;
    Hold holder = held(take("l", LONG));
    var waiter = take("l", LONG);
    cluster.pass(Duration.ofSeconds(1));
    network.streams(way == Way.SERVICE ? "Exchange" : "Watch").forEach(SimulatedCall::silence);

    cluster.member.delete(holder.key().text());
    cluster.pass(NOTICE);

    assertThat(holder.isHeld()).isFalse();
    assertThat(held(waiter).isHeld()).isTrue();
  }

  @Test
  void aSilentWatchMovesAloneAndMissesNothing() {
    watch();
    watch();
    var streams = network.streams("Watch");
    streams.get(0).silence();
    cluster.member.put("k", "");
    cluster.pass(NOTICE);
    assertThat(events).hasSize(2);
    assertThat(streams).extracting(SimulatedCall::isOpen).containsExactly(false, true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIdleClientKeepsItsStreamsAndWritesNothing(boolean reportsProgress) {
    network.reportsProgress = reportsProgress;
    cluster.member.occupy("l");
    var waiter = take("l", LONG);
    watch();
    network.streams("Renew").forEach(idle -> idle.end(Status.UNAVAILABLE));
    cluster.pass(TTL);

    assertThat(List.of(Kind.COMMIT, Kind.WATCH)).extracting(cluster::asked).containsOnly(1);
    assertThat(network.probes.get()).isBetween(60, 120);
    assertThat(events).isEmpty();
    assertThat(waiter).isNotDone();
  }

  @Test
  void aWatchWaitsForALargeMessageOnANarrowLink() {
    watch();
    var stream = network.streams("Watch").get(0);
    stream.stall(TTL.toNanos());
    cluster.member.put("k", "");
    for (int second = 0; second <= TTL.toSeconds(); second++) {
      stream.trickle();
      cluster.pass(Duration.ofSeconds(1));
    }
    assertThat(stream.isOpen()).isTrue();
    assertThat(events).hasSize(1);
  }

  @Test
  void aSessionLocksAndWatchesWorkWhenEachResponseIsLate() throws Exception {
    Session session = Session.open(cluster.context, Duration.ofSeconds(10), OnLoss.STAY_LOST);
    watch();
    network.latency = LATE;
    cluster.pass(TTL);
    assertThat(session.state()).isNotEqualTo(LeaseState.LOST);

    var taking = take("l", LONG);
    cluster.member.put("k", "");
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT);
    assertThat(held(taking).isHeld()).isTrue();
    assertThat(events).hasSize(1);
  }

  @Test
  void aSlowStreamGoesOnRenewingWhileOtherConnectionsAreNotReady() {
    Session session = Session.open(cluster.context, Duration.ofSeconds(10), OnLoss.STAY_LOST);
    cluster.settle();
    network.latency = LATE;
    network.isConnecting = true;
    cluster.pass(TTL);
    assertThat(session.state()).isNotEqualTo(LeaseState.LOST);
    assertThat(network.streams("Renew")).hasSizeLessThan(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Exchange", "Watch"})
  void silentStreamsStayOpenUntilAnotherResponds(String method) {
    cluster.member.occupy("l");
    var unused = take("l", LONG);
    watch();
    network.latency = LONG;
    cluster.pass(Duration.ofSeconds(9));
    assertThat(network.streams(method)).hasSizeGreaterThan(1);
    cluster.pass(TTL.dividedBy(2));
    assertThat(network.streams(method)).hasSizeLessThan(6);
    network.latency = Duration.ZERO;
    cluster.pass(TTL);
    assertThat(network.streams(method)).hasSize(1);
  }

  @Test
  void aLateResponseToACallCountsFromItsOwnRequest() {
    network.latency = LATE;
    long sentNanos = cluster.time.nanoTime();
    var grant = cluster.context.leasing().leases().grantAsync(TTL);
    cluster.pass(LATE);
    assertThat(grant)
        .isCompletedWithValueMatching(lease -> lease.validUntilNanos() < sentNanos + TTL.toNanos());
  }

  @Test
  void openRenewalsAreBoundedAndEndWithTheOutage() {
    Session session = Session.open(cluster.context, Duration.ofMinutes(2), OnLoss.STAY_LOST);
    cluster.always(Kind.RENEW, request -> {});
    cluster.pass(Duration.ofSeconds(100));
    assertThat(network.streams("Renew")).hasSizeBetween(8, 9);

    cluster.script(Kind.RENEW).clear();
    cluster.pass(NOTICE);
    assertThat(network.streams("Renew")).hasSize(1);
    assertThat(session.state()).isEqualTo(LeaseState.ALIVE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"HTTP status code 500", "missing GRPC status in response"})
  void aReadOutlastsTheErrorOfAProxy(String error) {
    cluster.fail(Kind.READ, Status.UNKNOWN.withDescription(error));
    assertThat(cluster.context.keys().get(Bytes.of("k"))).isEmpty();
  }

  @Test
  void silenceDoesNotHideTheErrorOfAProxy() throws Exception {
    DistributedLock lock = Session.open(cluster.context, TTL, OnLoss.STAY_LOST).lock("l");
    cluster.fail(Kind.COMMIT, Status.UNAVAILABLE.withDescription("HTTP status code 503"));
    cluster.fail(Kind.COMMIT, Status.UNAVAILABLE);
    cluster.fail(Kind.COMMIT, Status.UNAVAILABLE);
    cluster.fallSilent();
    var locking = BackgroundCall.run(lock::lock);
    cluster.passUntil("it fails", locking::isDone);
    assertThat(locking.failure(LeaseholdException.class)).hasMessageContaining("503");
  }

  @Test
  void shortWaitsGetTheirFirstResponseFromABusyMember() throws Exception {
    AtomicLong busyNanos = new AtomicLong();
    cluster.always(
        Kind.COMMIT,
        request -> cluster.time.after(busyNanos.addAndGet(50_000_000), request::serve));
    var all =
        IntStream.range(0, 40)
            .mapToObj(i -> cluster.takeAsync("l" + i, Duration.ofSeconds(1), TTL))
            .toList();
    cluster.pass(Duration.ofSeconds(3));
    for (var taking : all) {
      assertThat(held(taking).isHeld()).isTrue();
    }
  }
}

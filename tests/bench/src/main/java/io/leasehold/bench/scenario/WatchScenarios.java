package io.leasehold.bench.scenario;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.etcd.EtcdMethods;
import io.leasehold.bench.etcd.WatchLatencyLane;
import io.leasehold.bench.etcd.Watchers;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.load.Load;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.bench.wire.ReconnectingLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Measures how soon watchers are notified of puts. */
final class WatchScenarios {
  private static final ByteString VALUE = ByteString.copyFrom(new byte[16]);
  private static final int STREAMS_MAX = 10;
  private static final long CREATED_SECONDS_MAX = 60;
  private static final int OWN_KEYS = 10_000;
  private static final int OWN_KEYS_IN_FLIGHT = 64;

  /** As many as etcd accepts by default. */
  private static final int PUTS_OF_TXN = 128;

  private static final int TXNS_IN_FLIGHT = 16;
  private static final int WARM_UP_SECONDS = 10;
  private static final int SECONDS = 10;
  private static final Duration EVENTS_MAX = Duration.ofSeconds(60);

  private WatchScenarios() {}

  static List<Scenario> all() {
    return List.of(
        Scenario.any(
            "put-to-event",
            "from a put at the leader to the event at a follower, one at a time",
            bench -> fanOut(bench, Route.FOLLOWER, 1)),
        fanOut(1_000),
        fanOut(10_000),
        Scenario.any(
            "watch-own-keys",
            "from a put to its event, with "
                + OWN_KEYS
                + " watchers of a key each on all members, "
                + OWN_KEYS_IN_FLIGHT
                + " puts at a time",
            WatchScenarios::ownKeys),
        Scenario.any(
            "watch-events",
            "events that one watcher on a follower receives, from transactions of "
                + PUTS_OF_TXN
                + " puts, "
                + TXNS_IN_FLIGHT
                + " in flight",
            WatchScenarios::events));
  }

  private static Scenario fanOut(int watchers) {
    return Scenario.any(
        "watch-fan-out-" + watchers,
        "from a put to the last of " + watchers + " watchers on all members, one put at a time",
        bench -> fanOut(bench, Route.ALL, watchers));
  }

  private static ScenarioResult fanOut(Bench bench, Route route, int watchers)
      throws InterruptedException {
    ByteString key = newPrefix();
    List<ReconnectingLink> links = links(bench, route, Math.min(watchers, STREAMS_MAX));
    WatchLatencyLane lane = new WatchLatencyLane(links.get(0), key, VALUE, watchers);
    WatchCreateRequest watch = WatchCreateRequest.newBuilder().setKey(key).build();
    List<Watchers> opened =
        open(bench, links, watchers, any -> watch, (event, nowNanos) -> lane.event(nowNanos));
    ScenarioResult result = bench.measure(List.of(lane));
    opened.forEach(Watchers::close);
    return result;
  }

  private static ScenarioResult ownKeys(Bench bench) throws InterruptedException {
    ByteString prefix = newPrefix();
    List<ReconnectingLink> links = links(bench, Route.ALL, STREAMS_MAX);
    Map<ByteString, WatchLatencyLane> lanes = new HashMap<>();
    for (int i = 0; i < OWN_KEYS_IN_FLIGHT; i++) {
      ByteString key = key(prefix, i * (OWN_KEYS / OWN_KEYS_IN_FLIGHT));
      lanes.put(key, new WatchLatencyLane(links.get(0), key, VALUE, 1));
    }
    List<Watchers> opened =
        open(
            bench,
            links,
            OWN_KEYS,
            i -> WatchCreateRequest.newBuilder().setKey(key(prefix, i)).build(),
            (event, nowNanos) -> {
              WatchLatencyLane lane = lanes.get(event.getKv().getKey());
              if (lane != null) {
                lane.event(nowNanos);
              }
            });
    ScenarioResult result = bench.measure(lanes.values());
    opened.forEach(Watchers::close);
    return result;
  }

  private static ScenarioResult events(Bench bench) throws InterruptedException {
    ByteString prefix = newPrefix();
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < PUTS_OF_TXN; i++) {
      PutRequest put = PutRequest.newBuilder().setKey(key(prefix, i)).setValue(VALUE).build();
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    byte[] request = txn.build().toByteArray();
    AtomicLong told = new AtomicLong();
    List<Watchers> opened =
        open(
            bench,
            links(bench, Route.FOLLOWER, 1),
            1,
            any -> Watchers.prefix(prefix),
            (event, nowNanos) -> told.lazySet(told.getPlain() + 1));
    int warmUpSeconds = bench.warmUpSeconds(WARM_UP_SECONDS);
    try (Load load =
        Load.closedLoop(
            bench.calls(
                Route.LEADER, TXNS_IN_FLIGHT, TXNS_IN_FLIGHT, EtcdMethods.TXN, any -> request))) {
      bench.run(load, warmUpSeconds, "warming up");
      CpuTimes before = bench.cpuTimes();
      long toldBefore = told.get();
      IntervalStats account = bench.run(load, bench.seconds(SECONDS), "measuring");
      long toldMeanwhile = told.get() - toldBefore;
      load.stop();
      long stoppedNanos = System.nanoTime();
      if (!bench.await(
          "waiting for events", EVENTS_MAX, () -> told.get() >= load.operations() * PUTS_OF_TXN)) {
        throw new BenchException("events are missing: " + told.get());
      }
      List<Figure> figures = new ArrayList<>();
      figures.add(Figure.higher("putsPerSecond", account.perSecond() * PUTS_OF_TXN));
      figures.add(Figure.higher("eventsPerSecond", toldMeanwhile / account.seconds()));
      figures.add(Figure.lower("behindMillis", (System.nanoTime() - stoppedNanos) / 1e6));
      figures.addAll(ScenarioResult.figures("txn", account.latencies()));
      opened.forEach(Watchers::close);
      return bench.result(warmUpSeconds, figures, account, before);
    }
  }

  private static ByteString newPrefix() {
    return ByteString.copyFromUtf8(
        "watched/" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "/");
  }

  private static ByteString key(ByteString prefix, int number) {
    return prefix.concat(ByteString.copyFromUtf8(Integer.toString(number)));
  }

  /**
   * Connections to the leader and for the streams, all on one event loop, since the writer counts
   * the events.
   */
  static List<ReconnectingLink> links(Bench bench, Route route, int streams)
      throws InterruptedException {
    List<BenchMember> members = new ArrayList<>(List.of(bench.cluster().leader()));
    List<BenchMember> watched = route.members(bench.cluster());
    for (int i = 0; i < streams; i++) {
      members.add(watched.get(i % watched.size()));
    }
    return bench.linksTogether(members);
  }

  /** Opens watchers on all links but the first. */
  static List<Watchers> open(
      Bench bench,
      List<ReconnectingLink> links,
      int watchers,
      IntFunction<WatchCreateRequest> requests,
      Watchers.Listener listener)
      throws InterruptedException {
    bench.progress().say("opening " + watchers + " watchers");
    int streams = links.size() - 1;
    List<CompletableFuture<Watchers>> opening = new ArrayList<>();
    for (int i = 0; i < streams; i++) {
      int first = watchers * i / streams;
      int count = watchers * (i + 1) / streams - first;
      opening.add(Watchers.open(links.get(i + 1), count, n -> requests.apply(first + n), listener));
    }
    return Bench.results(opening, CREATED_SECONDS_MAX, "watchers were not created");
  }

  /** Opens a watcher of all keys with a prefix, which lasts as long as its link. */
  static void watchPrefix(ReconnectingLink link, ByteString prefix, Watchers.Listener listener)
      throws InterruptedException {
    var opening = Watchers.open(link, 1, any -> Watchers.prefix(prefix), listener);
    Bench.results(List.of(opening), CREATED_SECONDS_MAX, "watchers were not created");
  }
}

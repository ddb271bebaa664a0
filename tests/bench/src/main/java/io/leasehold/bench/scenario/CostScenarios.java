package io.leasehold.bench.scenario;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.etcd.EtcdMethods;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.measure.CpuUse;
import io.leasehold.bench.measure.ProcessInfo;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import java.time.Duration;
import java.util.List;

/** Measures what one lease, key, watcher and connection costs: memory, disk and CPU time. */
final class CostScenarios {
  private static final int LEASES = 1_000_000;
  private static final int KEYS = 200_000;
  private static final int WATCHERS = 100_000;
  private static final int CONNECTIONS = 1_000;
  private static final int STREAMS = 10;
  private static final int PUTS_IN_FLIGHT = 256;
  private static final Duration PREPARE_MAX = Duration.ofMinutes(30);
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);
  private static final double MICROS_IN_SECOND = 1e6;

  /** The first items incur one-time costs that belong to no single item. */
  private static final int FIRST_SHARE = 10;

  /** Creates the items in a half-open range of numbers. */
  private interface Creation {
    void create(Bench bench, int from, int to) throws InterruptedException;
  }

  private CostScenarios() {}

  static List<Scenario> all() {
    return List.of(
        costs("cost-lease", "of " + LEASES + " leases", LEASES, CostScenarios::leases),
        costs(
            "cost-key",
            "of " + KEYS + " keys with " + VALUE.size() + " bytes",
            KEYS,
            CostScenarios::keys),
        costs("cost-watcher", "of " + WATCHERS + " watchers", WATCHERS, CostScenarios::watchers),
        costs(
            "cost-connection",
            "of " + CONNECTIONS + " connections with a watcher each",
            CONNECTIONS,
            CostScenarios::connections));
  }

  private static Scenario costs(String name, String ofWhat, int most, Creation creation) {
    return Scenario.fresh(
        name,
        "memory, disk and CPU time for each " + ofWhat,
        bench -> cost(bench, Math.min(most, bench.leases(most)), creation));
  }

  private static ScenarioResult cost(Bench bench, int count, Creation creation)
      throws InterruptedException {
    BenchMember leader = bench.cluster().leader();
    int first = Math.max(1, count / FIRST_SHARE);
    creation.create(bench, 0, first);
    double heapBefore = ProcessInfo.liveHeapBytes(leader.pid());
    double residentBefore = ProcessInfo.residentBytes(leader.pid());
    double storedBefore = leader.storedBytes();
    CpuTimes before = bench.cpuTimes();
    long beginNanos = System.nanoTime();
    creation.create(bench, first, count);
    double seconds = (System.nanoTime() - beginNanos) / 1e9;
    CpuUse cpu = bench.cpuSince(before);
    double resident = ProcessInfo.residentBytes(leader.pid());
    double heap = ProcessInfo.liveHeapBytes(leader.pid());
    int measured = count - first;
    List<Figure> figures =
        List.of(
            Figure.lower("heapBytesEach", (heap - heapBefore) / measured),
            Figure.lower("residentBytesEach", (resident - residentBefore) / measured),
            Figure.lower("diskBytesEach", (leader.storedBytes() - storedBefore) / measured),
            Figure.lower("serverMicrosEach", cpu.serversSeconds() * MICROS_IN_SECOND / measured),
            Figure.fact("count", measured));
    return ScenarioResult.of(bench.scenario(), 0, seconds, figures, new IntervalStats(), cpu);
  }

  private static void leases(Bench bench, int from, int to) throws InterruptedException {
    bench.grant(to - from);
  }

  private static void keys(Bench bench, int from, int to) throws InterruptedException {
    bench.prepare(
        "writing " + (to - from) + " keys",
        EtcdMethods.PUT,
        PUTS_IN_FLIGHT,
        to - from,
        PREPARE_MAX,
        i -> PutRequest.newBuilder().setKey(key(from + i)).setValue(VALUE).build().toByteArray());
  }

  private static void watchers(Bench bench, int from, int to) throws InterruptedException {
    watchers(bench, from, to, STREAMS);
  }

  private static void connections(Bench bench, int from, int to) throws InterruptedException {
    watchers(bench, from, to, to - from);
  }

  /** Opens watchers of a key each, which last as long as the scenario. */
  private static void watchers(Bench bench, int from, int to, int connections)
      throws InterruptedException {
    WatchScenarios.open(
        bench,
        WatchScenarios.links(bench, Route.LEADER, connections),
        to - from,
        i -> WatchCreateRequest.newBuilder().setKey(key(from + i)).build(),
        (event, nowNanos) -> {});
  }

  private static ByteString key(long number) {
    return ByteString.copyFromUtf8("cost/" + number);
  }
}

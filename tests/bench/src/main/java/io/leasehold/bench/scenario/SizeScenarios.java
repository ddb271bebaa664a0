package io.leasehold.bench.scenario;

import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.etcd.LeaseRange;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.load.Load;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.measure.ProcessInfo;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Measures the cost of many leases: memory, startup time and snapshot pauses. */
final class SizeScenarios {
  private static final int LEASES = 1_000_000;
  private static final Duration START_MAX = Duration.ofMinutes(5);
  private static final long CALL_SECONDS_MAX = 2;
  private static final double BYTES_IN_MEBIBYTE = 1 << 20;

  /** Frequent enough that several snapshots occur during the measurement. */
  private static final List<String> OFTEN = List.of("--snapshot-count", "500");

  private static final int SNAPSHOT_GRANTS_IN_FLIGHT = 64;
  private static final int CONNECTIONS = 16;
  private static final int SNAPSHOT_SECONDS = 30;
  private static final Duration SNAPSHOT_MAX = Duration.ofMinutes(1);
  private static final long TTL_SECONDS = 3600;
  private static final double IDLE_GRANTS_PER_SECOND = 100;

  /** Two of the intervals after which the time is recorded that a lease has left. */
  private static final int IDLE_WARM_UP_SECONDS = 120;

  private static final int IDLE_SECONDS = 60;

  private SizeScenarios() {}

  static List<Scenario> all() {
    return List.of(
        Scenario.fresh(
            "memory",
            "memory of the leader for each of " + LEASES + " leases",
            SizeScenarios::memory),
        Scenario.fresh(
            "start",
            "until a member with " + LEASES + " leases serves again, and until all do",
            SizeScenarios::start),
        Scenario.fresh(
            "idle",
            "what %s unrenewed leases cost, beside %s grants a second"
                .formatted(LEASES, (int) IDLE_GRANTS_PER_SECOND),
            SizeScenarios::idle),
        Scenario.fresh(
                "snapshot",
                "grants with "
                    + LEASES
                    + " leases there, "
                    + SNAPSHOT_GRANTS_IN_FLIGHT
                    + " in flight, a snapshot every 500 entries; void without one",
                SizeScenarios::snapshot)
            .with(OFTEN));
  }

  private static ScenarioResult memory(Bench bench) throws InterruptedException {
    int count = bench.leases(LEASES);
    BenchMember leader = bench.cluster().leader();
    CpuTimes before = bench.cpuTimes();
    long beginNanos = System.nanoTime();
    // The first calls incur one-time costs that belong to no lease.
    bench.grant(Math.max(1, count / 10));
    double heapBefore = ProcessInfo.liveHeapBytes(leader.pid());
    double residentBefore = ProcessInfo.residentBytes(leader.pid());
    bench.grant(count);
    double resident = ProcessInfo.residentBytes(leader.pid());
    double heap = ProcessInfo.liveHeapBytes(leader.pid());
    List<Figure> figures =
        List.of(
            Figure.lower("heapBytesEach", (heap - heapBefore) / count),
            Figure.lower("residentBytesEach", (resident - residentBefore) / count),
            Figure.lower("residentMebibytes", resident / BYTES_IN_MEBIBYTE),
            Figure.fact("heapMebibytes", heap / BYTES_IN_MEBIBYTE),
            Figure.fact("leases", count));
    return result(bench, beginNanos, figures, before);
  }

  private static ScenarioResult start(Bench bench) throws InterruptedException {
    int count = bench.leases(LEASES);
    LeaseRange leases = bench.grant(count);
    long lastId = leases.id(count - 1);
    CpuTimes before = bench.cpuTimes();
    long beginNanos = System.nanoTime();
    List<Figure> figures = new ArrayList<>();
    BenchMember follower = bench.cluster().followers().get(0);
    follower.process().stop();
    long startNanos = System.nanoTime();
    follower.process().start();
    awaitServing(bench, follower, lastId);
    figures.add(Figure.lower("memberStartSeconds", secondsSince(startNanos)));
    figures.add(Figure.lower("allStartSeconds", restartAll(bench, lastId)));
    figures.add(Figure.fact("leases", count));
    return result(bench, beginNanos, figures, before);
  }

  /** Kills all members; returns the seconds from their restart until they serve a lease. */
  static double restartAll(Bench bench, long leaseId) throws InterruptedException {
    bench.cluster().members().forEach(member -> member.process().kill());
    long startNanos = System.nanoTime();
    bench.cluster().members().forEach(member -> member.process().start());
    for (BenchMember member : bench.cluster().members()) {
      awaitServing(bench, member, leaseId);
    }
    return secondsSince(startNanos);
  }

  /** Waits until a member knows a lease, as its leader does. */
  private static void awaitServing(Bench bench, BenchMember member, long leaseId)
      throws InterruptedException {
    if (!bench.await("waiting for " + member.name(), START_MAX, () -> isServing(member, leaseId))) {
      throw new BenchException(
          member.name() + " does not serve after " + START_MAX.toSeconds() + " s");
    }
  }

  private static boolean isServing(BenchMember member, long leaseId) {
    try {
      member.channel().resetConnectBackoff();
      return LeaseGrpc.newBlockingStub(member.channel())
              .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
              .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(leaseId).build())
              .getTTL()
          > 0;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  private static ScenarioResult idle(Bench bench) throws InterruptedException {
    int count = bench.leases(LEASES);
    bench.grant(count);
    int warmUpSeconds = bench.warmUpSeconds(IDLE_WARM_UP_SECONDS);
    try (Load grants =
        Load.start(
            Bench.grantLanes(bench.links(Route.LEADER, 1), CONNECTIONS, TTL_SECONDS),
            IDLE_GRANTS_PER_SECOND)) {
      bench.run(grants, warmUpSeconds, "warming up");
      CpuTimes before = bench.cpuTimes();
      IntervalStats account = bench.run(grants, bench.seconds(IDLE_SECONDS), "idle");
      List<Figure> figures = new ArrayList<>(ScenarioResult.figures("grants", account.latencies()));
      figures.add(Figure.fact("leases", count));
      return bench.result(warmUpSeconds, figures, account, before);
    }
  }

  private static ScenarioResult snapshot(Bench bench) throws InterruptedException {
    int count = bench.leases(LEASES);
    bench.grant(count);
    BenchMember leader = bench.cluster().leader();
    long madeBefore = leader.snapshots();
    Optional<ApplyTimes> applies = ApplyTimes.of(leader);
    CpuTimes before = bench.cpuTimes();
    try (Load load =
        Load.closedLoop(
            Bench.grantLanes(
                bench.links(Route.LEADER, CONNECTIONS), SNAPSHOT_GRANTS_IN_FLIGHT, TTL_SECONDS))) {
      load.run(
          Duration.ofSeconds(bench.seconds(SNAPSHOT_SECONDS)), bench.progress().about("granting"));
      boolean isMade =
          bench.await(
              "waiting for a snapshot", SNAPSHOT_MAX, () -> leader.snapshots() > madeBefore);
      IntervalStats account = load.cut();
      if (!isMade) {
        throw new BenchException("the leader made no snapshot: nothing was measured");
      }
      List<Figure> figures = new ArrayList<>();
      figures.add(Figure.fact("snapshotsOfLeader", leader.snapshots() - madeBefore));
      applies.ifPresent(times -> figures.addAll(times.since()));
      figures.add(Figure.lower("longestGapMillis", account.longestGapMillis()));
      figures.add(Figure.higher("perSecond", account.perSecond()));
      figures.addAll(ScenarioResult.figures("", account.latencies()));
      figures.add(Figure.fact("leases", count));
      return bench.result(0, figures, account, before);
    }
  }

  private static ScenarioResult result(
      Bench bench, long beginNanos, List<Figure> figures, CpuTimes before) {
    return ScenarioResult.of(
        bench.scenario(),
        0,
        secondsSince(beginNanos),
        figures,
        new IntervalStats(),
        bench.cpuSince(before));
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}

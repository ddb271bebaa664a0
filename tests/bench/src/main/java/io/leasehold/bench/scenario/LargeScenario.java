package io.leasehold.bench.scenario;

import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.etcd.LeaseRange;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.load.Load;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.measure.ProcessInfo;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Measures memory use, the impact of grants and snapshots on other clients, and restart time, with
 * as many leases as a small heap holds. Uses one cluster, since granting them takes minutes.
 */
final class LargeScenario {
  private static final int LEASES = 10_000_000;

  /** Granted before the heap is measured for the first time. */
  private static final int FIRST_LEASES = 10_000;

  /** Several snapshots occur during the grants, and a few afterwards. */
  private static final List<String> SNAPSHOTS = List.of("--snapshot-count", "20000");

  private static final int OTHERS = 1_000;
  private static final int STREAMS = 8;
  private static final double GRANTS_PER_SECOND = 1_000;
  private static final int GRANTS_IN_FLIGHT = 256;
  private static final int SECONDS = 60;
  private static final double BYTES_IN_MEBIBYTE = 1 << 20;

  private LargeScenario() {}

  static List<Scenario> all() {
    return List.of(
        Scenario.fresh(
                "large",
                LEASES
                    + " leases (give members --heap 2g): memory, grants and renewals with snapshots"
                    + " meanwhile, restart of all",
                LargeScenario::run)
            .with(SNAPSHOTS));
  }

  private static ScenarioResult run(Bench bench) throws InterruptedException {
    int count = bench.leases(LEASES);
    List<Figure> figures = new ArrayList<>();
    CpuTimes before = bench.cpuTimes();
    LeaseRange others = bench.grant(OTHERS);
    bench.grant(FIRST_LEASES);
    BenchMember leader = bench.cluster().leader();
    double heapBefore = ProcessInfo.liveHeapBytes(leader.pid());
    IntervalStats all;
    try (Load renewals = RenewalScenarios.inBackground(bench, others, STREAMS)) {
      long beginNanos = System.nanoTime();
      LeaseRange leases = bench.grant(count);
      figures.add(
          Figure.higher("granting.perSecond", count * 1e9 / (System.nanoTime() - beginNanos)));
      all = renewals.cut();
      figures.addAll(latencyFigures("granting.others", all));
      all.append(withSnapshots(bench, renewals, figures));
      leader = bench.cluster().leader();
      double heap = ProcessInfo.liveHeapBytes(leader.pid());
      figures.add(Figure.lower("heapBytesEach", (heap - heapBefore) / count));
      figures.add(Figure.fact("heapMebibytes", heap / BYTES_IN_MEBIBYTE));
      figures.add(
          Figure.lower(
              "residentMebibytes", ProcessInfo.residentBytes(leader.pid()) / BYTES_IN_MEBIBYTE));
      renewals.stop();
      figures.add(
          Figure.lower("allStartSeconds", SizeScenarios.restartAll(bench, leases.id(count - 1))));
    }
    figures.add(Figure.fact("leases", count));
    return bench.result(0, figures, all, before);
  }

  /** A light load, so that any waiting is caused by the snapshots. */
  private static IntervalStats withSnapshots(Bench bench, Load renewals, List<Figure> figures)
      throws InterruptedException {
    int seconds = bench.seconds(SECONDS);
    BenchMember leader = bench.cluster().leader();
    Optional<ApplyTimes> applies = ApplyTimes.of(leader);
    try (Load grants =
        Load.start(
            Bench.grantLanes(
                bench.links(Route.ALL, STREAMS), GRANTS_IN_FLIGHT, Bench.LONG_TTL_SECONDS),
            GRANTS_PER_SECOND)) {
      IntervalStats granted = bench.run(grants, seconds, "with snapshots");
      IntervalStats renewed = renewals.cut();
      applies.ifPresent(times -> figures.addAll(times.since()));
      figures.addAll(latencyFigures("snapshots.grants", granted));
      figures.addAll(latencyFigures("snapshots.others", renewed));
      renewed.add(granted);
      return renewed;
    }
  }

  private static List<Figure> latencyFigures(String who, IntervalStats account) {
    List<Figure> figures = new ArrayList<>(ScenarioResult.figures(who, account.latencies()));
    figures.add(Figure.lower(who + ".longestGapMillis", account.longestGapMillis()));
    return figures;
  }
}

package io.leasehold.bench.scenario;

import io.grpc.Status;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.etcd.LeaseRange;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.load.Latencies;
import io.leasehold.bench.load.Load;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.measure.CpuUse;
import io.leasehold.bench.measure.ProcessInfo;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates typical load: many leases renewed every third of their TTL through all members,
 * alongside grants and locks.
 */
record SteadyScenario(int leasesKept, int grantsPerSecond, int locksPerSecond, int minutes) {
  private static final long TTL_SECONDS = 30;
  private static final int RENEWALS_OF_TTL = 3;

  /** Granted leases end by themselves meanwhile. */
  private static final long GRANTED_TTL_SECONDS = 10;

  private static final int STREAMS = 48;
  private static final int OUTSTANDING = 64;
  private static final int IN_FLIGHT = 256;
  private static final int CONNECTIONS = 12;
  private static final int WARM_UP_SECONDS = 60;
  private static final int SECONDS_OF_SPAN = 60;
  private static final int GRANT_SECONDS_MAX = 20;
  private static final double BYTES_IN_MEBIBYTE = 1 << 20;

  static List<Scenario> all() {
    return List.of(
        new SteadyScenario(100_000, 500, 500, 10).named("steady"),
        new SteadyScenario(50_000, 50, 50, 60).named("steady-small"));
  }

  private Scenario named(String name) {
    return Scenario.fresh(
        name,
        "%s minutes of %s leases renewed every third of %s s, %s grants/s and %s locks/s"
            .formatted(minutes, leasesKept, TTL_SECONDS, grantsPerSecond, locksPerSecond),
        this::run);
  }

  private ScenarioResult run(Bench bench) throws InterruptedException {
    // Leases that cannot be granted within one TTL could not be kept alive either.
    LeaseRange leases =
        bench.grant(bench.leases(leasesKept), TTL_SECONDS, Duration.ofSeconds(GRANT_SECONDS_MAX));
    int streams = Math.min(STREAMS, leases.count());
    int outstanding = Math.max(1, Math.min(OUTSTANDING, leases.count() / streams));
    double renewalsPerSecond = (double) leases.count() * RENEWALS_OF_TTL / TTL_SECONDS;
    try (Load renewals =
            Load.start(
                RenewalScenarios.lanes(
                    leases, bench.links(Route.ALL, CONNECTIONS), streams, outstanding),
                renewalsPerSecond);
        Load grants =
            Load.start(
                Bench.grantLanes(
                    bench.links(Route.ALL, CONNECTIONS), IN_FLIGHT, GRANTED_TTL_SECONDS),
                grantsPerSecond);
        Load locks = Load.start(LockScenarios.lanes(bench, IN_FLIGHT, IN_FLIGHT), locksPerSecond)) {
      return measure(bench, leases.count(), renewals, grants, locks);
    }
  }

  private ScenarioResult measure(
      Bench bench, int leaseCount, Load renewals, Load grants, Load locks)
      throws InterruptedException {
    int warmUpSeconds = bench.warmUpSeconds(WARM_UP_SECONDS);
    IntervalStats warmUp = bench.run(renewals, warmUpSeconds, "warming up");
    warmUp.append(grants.cut());
    warmUp.append(locks.cut());
    int seconds = bench.seconds(60 * minutes);
    IntervalStats all = new IntervalStats();
    // One figure per minute: the worst minute is more informative than the whole run.
    Latencies ofSpans = new Latencies();
    CpuTimes before = bench.cpuTimes();
    double residentBegin = resident(bench);
    double residentHalf = residentBegin;
    for (int begun = 0; begun < seconds; begun += SECONDS_OF_SPAN) {
      if (begun * 2 <= seconds) {
        residentHalf = resident(bench);
      }
      Duration span = Duration.ofSeconds(Math.min(SECONDS_OF_SPAN, seconds - begun));
      renewals.run(span, bench.progress().about("minute " + begun / 60));
      IntervalStats account = renewals.cut();
      ofSpans.record((long) (account.latencies().millis(99.9) * 1e6));
      all.append(account);
    }
    IntervalStats granted = grants.cut();
    IntervalStats locked = locks.cut();
    List<Figure> figures = new ArrayList<>();
    figures.add(Figure.lower("worstMinute.p99.9Millis", ofSpans.maxMillis()));
    figures.addAll(ScenarioResult.figures("renewals", all.latencies()));
    figures.addAll(ScenarioResult.figures("grants", granted.latencies()));
    figures.addAll(ScenarioResult.figures("locks", locked.latencies()));
    figures.add(Figure.fact("renewals", all.operations()));
    figures.add(Figure.fact("grants", granted.operations()));
    figures.add(Figure.fact("locks", locked.operations()));
    figures.add(
        Figure.fact(
            "leasesLost",
            all.errors().getOrDefault(Status.Code.NOT_FOUND, 0L)
                + warmUp.errors().getOrDefault(Status.Code.NOT_FOUND, 0L)));
    figures.add(Figure.fact("leases", leaseCount));
    figures.add(Figure.fact("residentMebibytes.begin", residentBegin));
    figures.add(Figure.fact("residentMebibytes.half", residentHalf));
    figures.add(Figure.lower("residentMebibytes.end", resident(bench)));
    long peakBytes =
        bench.cluster().pids().values().stream()
            .mapToLong(ProcessInfo::residentPeakBytes)
            .max()
            .orElse(0);
    figures.add(Figure.lower("residentMebibytes.peakOfAMember", peakBytes / BYTES_IN_MEBIBYTE));
    CpuUse cpu = bench.cpuSince(before);
    double busiest = cpu.serverSeconds().values().stream().reduce(0.0, Math::max);
    figures.add(Figure.lower("coresOfAMember", busiest / seconds));
    all.add(granted);
    all.add(locked);
    return ScenarioResult.of(bench.scenario(), warmUpSeconds, seconds, figures, all, cpu);
  }

  /** Of all members together, in MiB. */
  private static double resident(Bench bench) {
    double bytes = 0;
    for (BenchMember member : bench.cluster().members()) {
      bytes += ProcessInfo.residentBytes(member.pid());
    }
    return bytes / BYTES_IN_MEBIBYTE;
  }
}

package io.leasehold.bench.scenario;

import com.google.protobuf.ByteString;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.etcd.ExpiringLeaseLane;
import io.leasehold.bench.etcd.LeaseEnds;
import io.leasehold.bench.etcd.LeaseRange;
import io.leasehold.bench.etcd.Tickets;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.load.Load;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.bench.wire.ReconnectingLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;

/** Measures how late unrenewed leases expire, and the impact on other clients. */
final class ExpiryScenarios {
  private static final int RANDOM_LEASES = 10_000;
  private static final int RANDOM_SECONDS = 10;

  /** Longer than it takes to grant them all, so that none ends before the last was granted. */
  private static final int RANDOM_TTL_SECONDS = 15;

  /** TTL of warm-up leases, which expire while others are granted. */
  private static final long WARM_UP_TTL_SECONDS = 5;

  private static final int CONNECTIONS = 8;
  private static final int IN_FLIGHT = 256;

  /** So many ends are enough for a percentile. */
  private static final int SEEN_MAX = 10_000;

  /** If leases expire slowly, stop waiting for the rest after this time. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(2);

  /** This fraction of the leases is granted first, and kept, to measure the grant rate. */
  private static final int TRIAL_PART = 10;

  /** Margin on the time to grant the remaining leases, as estimated from the first. */
  private static final double GRANT_MARGIN = 1.5;

  private static final long GRANT_MARGIN_SECONDS = 10;
  private static final long TTL_SECONDS_MIN = 2;
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int OTHERS = 1_000;
  private static final int OTHERS_STREAMS = 8;

  private ExpiryScenarios() {}

  static List<Scenario> all() {
    return List.of(
        Scenario.any(
            "expiry-lateness",
            RANDOM_LEASES + " leases due at moments spread over " + RANDOM_SECONDS + " s",
            ExpiryScenarios::lateness),
        drain("expiry-drain-10k", 10_000),
        drain("expiry-drain-100k", 100_000),
        drain("expiry-drain-1m", 1_000_000));
  }

  private static Scenario drain(String name, int leases) {
    return Scenario.fresh(
        name,
        leases + " leases due in the same second, while " + OTHERS + " others are renewed",
        bench -> drain(bench, bench.leases(leases)));
  }

  private static ScenarioResult lateness(Bench bench) throws InterruptedException {
    int count = bench.leases(RANDOM_LEASES);
    int seconds = bench.seconds(RANDOM_SECONDS);
    double perSecond = (double) count / seconds;
    int warmUpSeconds = bench.warmUpSeconds();
    if (warmUpSeconds > 0) {
      Expiring warmUp = new Expiring(bench, Math.max(1, (int) (perSecond * warmUpSeconds)));
      warmUp.grant("warming up", perSecond, any -> WARM_UP_TTL_SECONDS);
      warmUp.awaitEnds();
    }
    Expiring expiring = new Expiring(bench, count);
    CpuTimes before = bench.cpuTimes();
    IntervalStats grants =
        expiring.grant("granting", perSecond, any -> seconds + RANDOM_TTL_SECONDS);
    expiring.awaitEnds();
    List<Figure> figures = expiring.figures();
    return bench.result(warmUpSeconds, figures, grants, before);
  }

  private static ScenarioResult drain(Bench bench, int count) throws InterruptedException {
    LeaseRange others = bench.grant(OTHERS);
    Expiring expiring = new Expiring(bench, count);
    long trialNanos = System.nanoTime();
    bench.grant(Math.max(1, count / TRIAL_PART));
    long grantNanos =
        (long) ((System.nanoTime() - trialNanos) * TRIAL_PART * GRANT_MARGIN)
            + GRANT_MARGIN_SECONDS * SECOND_NANOS;
    try (Load renewals = RenewalScenarios.inBackground(bench, others, OTHERS_STREAMS)) {
      long endNanos = System.nanoTime() + grantNanos;
      IntervalStats grants =
          expiring.grant(
              "granting",
              0,
              nowNanos -> Math.max(TTL_SECONDS_MIN, (endNanos - nowNanos) / SECOND_NANOS));
      expiring.awaitFirst();
      renewals.cut();
      CpuTimes before = bench.cpuTimes();
      expiring.awaitEnds();
      IntervalStats meanwhile = renewals.cut();
      List<Figure> figures = new ArrayList<>(expiring.figures());
      figures.addAll(ScenarioResult.figures("others", meanwhile.latencies()));
      figures.add(Figure.lower("others.longestGapMillis", meanwhile.longestGapMillis()));
      figures.add(Figure.fact("grantedPerSecond", grants.perSecond()));
      return bench.result(0, figures, meanwhile, before);
    }
  }

  /** Expiring leases, and a watcher on the leader that waits for their ends. */
  private static final class Expiring {
    private final Bench bench;
    private final int count;
    private final LeaseEnds ends;
    private final LeaseRange leases;
    private final List<ReconnectingLink> links;

    Expiring(Bench bench, int count) throws InterruptedException {
      this.bench = bench;
      this.count = count;
      this.leases = bench.newRange(count);
      ByteString prefix = ByteString.copyFromUtf8("expiring/" + leases.firstId() + "/");
      this.ends = new LeaseEnds(prefix, count, Math.max(1, count / SEEN_MAX));
      BenchMember leader = bench.cluster().leader();
      // Grants and watch events are handled on the same event loop.
      this.links = bench.linksTogether(Collections.nCopies(CONNECTIONS + 1, leader));
      WatchScenarios.watchPrefix(links.get(CONNECTIONS), prefix, ends::event);
    }

    IntervalStats grant(String what, double ratePerSecond, LongUnaryOperator ttlSeconds)
        throws InterruptedException {
      Tickets tickets = Tickets.upTo(count);
      List<ExpiringLeaseLane> lanes = new ArrayList<>();
      for (int i = 0; i < Math.min(IN_FLIGHT, count); i++) {
        lanes.add(
            new ExpiringLeaseLane(links.get(i % CONNECTIONS), tickets, leases, ttlSeconds, ends));
      }
      try (Load load = Load.start(lanes, ratePerSecond)) {
        load.run(Duration.ofHours(1), bench.progress().about(what));
        IntervalStats grants = load.cut();
        if (grants.errorCount() > 0) {
          throw new BenchException("granting: " + grants.firstError());
        }
        return grants;
      }
    }

    /** Waits until just before the first lease is due. */
    void awaitFirst() throws InterruptedException {
      long untilNanos = ends.firstDueNanos() - SECOND_NANOS - System.nanoTime();
      if (untilNanos < 0) {
        throw new BenchException("leases were due before all had been granted");
      }
      bench.await("waiting for the first", Duration.ofNanos(untilNanos), () -> false);
    }

    /** Waits until all ends were seen, or the time is over. */
    void awaitEnds() throws InterruptedException {
      Duration max = WAIT_MAX.plusNanos(Math.max(0, ends.lastDueNanos() - System.nanoTime()));
      bench.await(
          "waiting for " + ends.expected() + " ends", max, () -> ends.seen() == ends.expected());
    }

    List<Figure> figures() {
      List<Figure> figures = new ArrayList<>(ScenarioResult.figures("lateness", ends.lateness()));
      figures.add(Figure.lower("lastEndSeconds", ends.lastEndSeconds()));
      figures.add(Figure.fact("earliestMillis", ends.earliestMillis()));
      figures.add(Figure.fact("seen", ends.seen()));
      figures.add(Figure.fact("expected", ends.expected()));
      figures.add(Figure.fact("leases", count));
      return figures;
    }
  }
}

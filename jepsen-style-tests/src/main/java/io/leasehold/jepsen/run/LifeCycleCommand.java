package io.leasehold.jepsen.run;

import io.leasehold.harness.Distribution;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.life.LifeCyclePlan;
import io.leasehold.jepsen.life.LifeCycleRuns;
import io.leasehold.jepsen.series.Series;
import io.leasehold.jepsen.trace.Scale;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Holds the options of the command {@code life}, and runs its series. */
final class LifeCycleCommand {
  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "number of runs; by default 10, or no limit with --hours")
  @Nullable Integer runs;

  @Option(
      names = "--hours",
      paramLabel = "H",
      description = "start no new run after this many hours")
  @Nullable Double hours;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "seed of the first run; each later run adds 1")
  long seed = new SecureRandom().nextInt(1_000_000_000);

  @Option(names = "--steps", paramLabel = "N", description = "number of steps in each run")
  int steps = LifeCyclePlan.STEPS;

  @Option(names = "--jobs", paramLabel = "N", description = "number of parallel runs")
  int jobs = 1;

  @Option(
      names = "--bound",
      paramLabel = "SECONDS",
      description = "timeout for each thing that the cluster must do")
  int boundSeconds = LifeCyclePlan.BOUND_SECONDS;

  @Option(
      names = "--processes",
      description = "run each member and command in its own process, not in one shared JVM")
  boolean usesProcesses;

  @Option(
      names = "--sizes",
      paramLabel = "S",
      description =
          "sizes of values and heaps: small, large or chart; by default chosen by the seed")
  @Nullable Scale scale;

  @Option(names = "--no-former-release", description = "skip upgrades from the previous release")
  boolean skipsFormerRelease;

  @Option(
      names = "--only",
      paramLabel = "STEP",
      split = ",",
      description = "take only these kinds of steps")
  Set<String> only = new HashSet<>();

  @Option(names = "--out", paramLabel = "DIRECTORY", description = "where failed runs are kept")
  Path out = Arguments.defaultRuns();

  /** Returns whether all runs were OK. */
  boolean run(PrintStream to) {
    boolean isFormerBuilt = Files.isDirectory(Distribution.FORMER);
    if (!isFormerBuilt && !skipsFormerRelease) {
      to.println("left out: upgrades, since tools/former-release has not built that release");
    }
    LifeCyclePlan plan =
        new LifeCyclePlan(
            steps,
            Duration.ofSeconds(boundSeconds),
            usesProcesses,
            isFormerBuilt && !skipsFormerRelease,
            only,
            List.of(),
            scale);
    int runsMax = runs != null ? runs : hours == null ? 10 : Integer.MAX_VALUE;
    double nanosMax = hours == null ? Double.MAX_VALUE : hours * Duration.ofHours(1).toNanos();
    RunClock clock = new RunClock();
    Series series = new Series(FaultRuns.directory(out.toAbsolutePath(), "life-" + seed), to);
    try (LifeCycleRuns seeds = new LifeCycleRuns(plan, to)) {
      series.run(
          jobs,
          begun -> begun < runsMax && clock.nowNanos() < nanosMax,
          begun -> seeds.of(seed + begun));
      to.println("\n" + series.summary() + "\nsteps: " + seeds.steps());
    }
    return series.failures().isEmpty();
  }
}

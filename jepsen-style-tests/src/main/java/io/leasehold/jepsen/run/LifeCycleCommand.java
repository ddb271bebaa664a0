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
  @Option(names = "--runs", paramLabel = "N", description = "how many; 10 unless --hours is given")
  @Nullable Integer runs;

  @Option(names = "--hours", paramLabel = "H", description = "after which no run begins")
  @Nullable Double hours;

  @Option(names = "--seed", paramLabel = "N", description = "of the first run; the others follow")
  long seed = new SecureRandom().nextInt(1_000_000_000);

  @Option(names = "--steps", paramLabel = "N", description = "of each run")
  int steps = LifeCyclePlan.STEPS;

  @Option(names = "--jobs", paramLabel = "N", description = "runs at a time")
  int jobs = 1;

  @Option(names = "--bound", paramLabel = "SECONDS", description = "for all that must happen")
  int boundSeconds = LifeCyclePlan.BOUND_SECONDS;

  @Option(names = "--processes", description = "each member and command is a process")
  boolean usesProcesses;

  @Option(
      names = "--sizes",
      paramLabel = "S",
      description = "of values and heaps: small, large or chart; by default the seed decides")
  @Nullable Scale scale;

  @Option(names = "--no-former-release", description = "no run begins with the former release")
  boolean skipsFormerRelease;

  @Option(
      names = "--only",
      paramLabel = "STEP",
      split = ",",
      description = "kinds of steps to take")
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

package io.leasehold.jepsen.run;

import io.leasehold.harness.Directories;
import io.leasehold.harness.HarnessException;
import io.leasehold.jepsen.bugs.Bug;
import io.leasehold.jepsen.bugs.BuggyClasses;
import io.leasehold.jepsen.bugs.StaleBugException;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.check.Ruling;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.client.RunClock;
import io.leasehold.jepsen.life.LifeCyclePlan;
import io.leasehold.jepsen.life.LifeCycleRuns;
import io.leasehold.jepsen.series.Series;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Runs each injectable bug in its scenario and reports whether it was caught, by which checker and
 * how soon. Single-threaded.
 */
final class BugHunt {
  private final PrintStream out;
  private final Run.RunReport report;
  private final List<String> rows = new ArrayList<>();
  private int caught;
  private int skipped;

  BugHunt(PrintStream out, Run.RunReport report) {
    this.out = out;
    this.report = report;
  }

  /** The scenario in which a bug must be caught. */
  static RunSpec spec(Bug bug) {
    return RunSpec.of(bug.workload(), bug.faults(), bug.seconds(), bug.seed())
        .withSize(bug.members())
        .withCheckpointSeconds(bug.checkpointSeconds())
        .withSnapshotCount(bug.snapshotEntries());
  }

  /** Runs members with the bug. Keeps the run's files only if the bug was not caught. */
  void hunt(Bug bug, RunSpec spec, Path directory) throws IOException {
    RunPlan plan = RunPlan.of(spec);
    String reason = spec.backend().reasonMissing(plan.cluster(directory));
    if (reason != null) {
      skipped++;
      note(bug, bug.faults(), spec.seconds(), spec.seed(), "skipped: " + reason, "");
      return;
    }
    out.println(bug.name() + ": " + bug.what());
    try {
      Path classes = BuggyClasses.compile(bug, directory.resolve("bug"));
      RunResult result =
          new Run(plan, directory, out, report, List.of(classes), command(bug, spec)).execute();
      judge(bug, spec, result);
    } catch (HarnessException | StaleBugException e) {
      out.println(e.getMessage());
      note(bug, bug.faults(), spec.seconds(), spec.seed(), "not caught: no verdict", "");
    }
  }

  /**
   * Runs life-cycle runs with the bug, until one catches it or the time is over.
   *
   * @param takesAllSteps whether to ignore the kinds of steps that the bug names
   */
  void huntInLifeCycles(Bug bug, long seed, int seconds, boolean takesAllSteps, Path directory)
      throws IOException {
    out.println(bug.name() + ": " + bug.what());
    List<Path> classes = List.of(BuggyClasses.compile(bug, directory.resolve("bug")));
    String steps = takesAllSteps ? "all" : bug.faults();
    Set<String> only = steps.equals("all") ? Set.of() : Set.of(steps.split(", ", -1));
    Duration bound = Duration.ofSeconds(LifeCyclePlan.BOUND_SECONDS);
    LifeCyclePlan plan = LifeCyclePlan.fast(LifeCyclePlan.STEPS, bound, only, classes);
    Series series = new Series(directory, out);
    Supplier<Optional<Property>> catcher =
        () ->
            series.failures().values().stream()
                .flatMap(verdicts -> verdicts.each().stream())
                .filter(verdict -> verdict.ruling() == Ruling.VIOLATED)
                .map(Verdict::property)
                .filter(bug.caughtBy()::contains)
                .findFirst();
    RunClock clock = new RunClock();
    try (LifeCycleRuns seeds = new LifeCycleRuns(plan, out)) {
      series.run(
          1,
          begun -> catcher.get().isEmpty() && clock.nowNanos() / 1e9 < seconds,
          begun -> seeds.of(seed + begun));
    }
    if (catcher.get().isEmpty()) {
      note(bug, steps, seconds, seed, "not caught", "");
      return;
    }
    caught++;
    String took = String.format(Locale.ROOT, "%.1f", clock.nowNanos() / 1e9);
    note(bug, steps, seconds, seed, "**" + catcher.get().orElseThrow() + "**", took);
    Directories.delete(directory);
  }

  void judge(Bug bug, RunSpec spec, RunResult result) throws IOException {
    List<Verdict> violated =
        result.verdicts().each().stream()
            .filter(verdict -> verdict.ruling() == Ruling.VIOLATED)
            .sorted(Comparator.comparingDouble(BugHunt::provenSeconds))
            .toList();
    Optional<Verdict> first =
        violated.stream()
            .filter(verdict -> bug.caughtBy().contains(verdict.property()))
            .findFirst();
    if (first.isEmpty()) {
      result.print(out);
      note(bug, bug.faults(), spec.seconds(), spec.seed(), "not caught", "");
      return;
    }
    caught++;
    StringBuilder by = new StringBuilder("**" + withCount(first.get()) + "**");
    violated.stream()
        .filter(verdict -> !verdict.equals(first.get()))
        .forEach(verdict -> by.append(", ").append(withCount(verdict)));
    out.println("  " + first.get().reason());
    note(
        bug,
        bug.faults(),
        spec.seconds(),
        spec.seed(),
        by.toString(),
        String.format(Locale.ROOT, "%.1f", provenSeconds(first.get())));
    Directories.delete(result.directory());
  }

  /** Names the property and its number of violations. Few mean that another run may find none. */
  private static String withCount(Verdict verdict) {
    return verdict.property() + " (" + (long) verdict.figure("violations") + ")";
  }

  private static double provenSeconds(Verdict verdict) {
    return verdict.figure(Verdict.FIRST_VIOLATION);
  }

  private void note(Bug bug, String faults, int secondsMax, long seed, String by, String seconds) {
    rows.add(
        String.format(
            Locale.ROOT,
            "| `%s` | %s | %s, %s, %d s | %d | %s | %s |",
            bug.name(),
            bug.breaks(),
            bug.workload(),
            faults,
            secondsMax,
            seed,
            by,
            seconds));
    out.println(
        "  %s: %s%s"
            .formatted(bug.name(), by, seconds.isEmpty() ? "" : " after " + seconds + " s"));
  }

  private static String command(Bug bug, RunSpec spec) {
    return "./jepsen-style-tests/jepsen bugs --bug %s --seconds %d --seed %d"
        .formatted(bug.name(), spec.seconds(), spec.seed());
  }

  /** Whether at least one bug could run on this machine and all that could were caught. */
  boolean isOk() {
    return caught > 0 && caught + skipped == rows.size();
  }

  /** Returns a Markdown table of all bugs. */
  String table() {
    return """
        | bug | breaks | scenario | seed | violated (how often), first what must be | seconds |
        |---|---|---|---:|---|---:|
        """
        + String.join("\n", rows)
        + "\n";
  }

  String total() {
    return "%d of %d bugs caught, %d skipped".formatted(caught, rows.size(), skipped);
  }
}

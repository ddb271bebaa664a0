package io.leasehold.jepsen.run;

import io.leasehold.harness.Directories;
import io.leasehold.jepsen.check.Verdicts;
import io.leasehold.jepsen.series.Series;
import io.leasehold.jepsen.series.Trial;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Supplies fault runs to a series, and writes their summaries down. */
final class FaultRuns {
  private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("MMdd-HHmmss");

  private final PrintStream out;
  private final Run.RunReport report;

  FaultRuns(PrintStream out, Run.RunReport report) {
    this.out = out;
    this.report = report;
  }

  /** Starts a series, or resumes the named one. */
  FaultRunSeries begin(String name, Arguments arguments) throws IOException {
    if (arguments.series != null) {
      return FaultRunSeries.goingOn(arguments.series);
    }
    Path log =
        arguments
            .runs()
            .resolve(
                name + "-" + STAMP.format(LocalDateTime.now(ZoneId.systemDefault())) + ".jsonl");
    out.println("each run is written down in " + log);
    return new FaultRunSeries(log);
  }

  /**
   * Runs each workload under each fault group, skipping pairs that already passed in a resumed
   * series.
   */
  FaultRunSeries grid(
      String name,
      Arguments arguments,
      List<String> workloadsOtherwise,
      List<String> faultsOtherwise,
      RunSpec common)
      throws IOException {
    List<String> groups = Arguments.names(arguments.faults, faultsOtherwise);
    FaultRunSeries series = begin(name, arguments);
    for (String workload : Arguments.names(arguments.workload, workloadsOtherwise)) {
      for (String faults : groups) {
        RunSpec spec =
            common
                .withWorkload(workload)
                .withFaults(faults)
                .withSeed(common.seed() + series.runs().size());
        if (!series.hasOk(spec)) {
          run(spec, series, arguments.runs(), true);
        }
      }
    }
    return series;
  }

  /**
   * Executes one run of a series and records it regardless of outcome.
   *
   * @param keepsFailures whether runs that are not OK are kept in full
   */
  void run(RunSpec spec, FaultRunSeries series, Path runs, boolean keepsFailures)
      throws IOException {
    Path directory = directory(runs, spec);
    RunPlan plan = RunPlan.of(spec);
    String reason = spec.backend().reasonMissing(plan.cluster(directory));
    if (reason != null) {
      out.println(spec.workload() + ", " + spec.faults() + ": skipped: " + reason);
      return;
    }
    Optional<Verdicts> verdicts = new Series(runs, out).run(trial(plan, directory, keepsFailures));
    if (verdicts.isPresent()) {
      series.add(new RunResult(plan, directory, verdicts.get()));
    } else {
      series.addUnfinished(spec);
    }
  }

  private Trial trial(RunPlan plan, Path named, boolean keepsFailures) {
    return new Trial() {
      @Override
      public String name() {
        return named.getFileName().toString();
      }

      @Override
      public Verdicts execute(Path directory) throws IOException {
        // Pages are made only of what stays.
        return new Run(plan, directory, out, run -> {}).execute().verdicts();
      }

      @Override
      public void explain(Path directory, Verdicts verdicts) throws IOException {
        new RunResult(plan, directory, verdicts).print(out);
        if (keepsFailures) {
          report.write(directory);
          Run.deleteMembersData(directory);
        } else {
          Directories.delete(directory);
        }
      }
    };
  }

  /** Returns where a run is stored. */
  static Path directory(Path runs, RunSpec spec) {
    String faults = spec.faults().toLowerCase(Locale.ROOT).replace(',', '+');
    return directory(runs, String.join("-", spec.workload(), faults, Long.toString(spec.seed())));
  }

  /** Returns a directory whose name begins with the current time. */
  static Path directory(Path runs, String name) {
    return runs.resolve(STAMP.format(LocalDateTime.now(ZoneId.systemDefault())) + "-" + name);
  }
}

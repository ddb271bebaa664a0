package io.leasehold.jepsen.run;

import io.leasehold.harness.HarnessException;
import io.leasehold.jepsen.bugs.Bug;
import io.leasehold.jepsen.bugs.BugBank;
import io.leasehold.jepsen.cluster.ServerProgram;
import io.leasehold.jepsen.report.Report;
import io.leasehold.jepsen.trace.Scale;
import io.leasehold.jepsen.workload.Workloads;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** Runs the commands of the fault tests. The exit code is 0 only if every run is OK. */
@Command(
    name = "jepsen",
    description = "Runs clients against a real cluster, injects faults, and checks the history.")
public final class JepsenCommands {
  private static final List<String> MATRIX_FAULTS =
      List.of("kill", "pause", "partition", "restart-all", "mixed");
  private static final List<String> SOAK_FAULTS =
      List.of(
          "kill",
          "pause",
          "partition",
          "restart-all",
          "mixed",
          "rolling-restart",
          "leader-transfer",
          "data-loss",
          "clock",
          "slow-disk",
          "failing-disk",
          "slow-network",
          "bad-days",
          "megabytes");

  /** Single-member faults that a client that renews on time must not notice. */
  private static final List<String> RENEWALS_FAULTS =
      List.of(
          "kill-leader",
          "kill-one",
          "pause-leader",
          "pause-one",
          "partition-leader",
          "partition-one",
          "rolling-restart");

  private static final List<String> COMPARED_WORKLOADS =
      List.of("lease-renew", "lease-patient", "lease-idle-elections");
  private static final List<String> COMPARED_FAULTS =
      List.of("kill-leader", "pause-leader", "partition-leader");
  private static final List<String> LOSSES_WORKLOADS =
      List.of("lease-renew", "txn-append", "restart-all");
  private static final List<String> LOSSES_FAULTS =
      List.of("POWER_CUT_ALL", "TORN_WRITE_ALL", "FLIP_LOG", "WAL_DELETED", "WAL_EMPTIED");
  private static final String NO_BUG = "none";
  private static final int MATRIX_SECONDS = 40;
  private static final int LOSSES_SECONDS = 25;

  /** Small enough that the log entries that a wiped member would need are already truncated. */
  private static final int LOSSES_SNAPSHOT_COUNT = 50;

  private static final int SOAK_SECONDS = 90;
  private static final int RENEWALS_SECONDS = 40;
  private static final int COMPARED_SECONDS = 40;
  private static final int[] SIZES = {3, 3, 3, 5};
  private static final int[] CHECKPOINT_SECONDS = {1, 5, 10};
  private static final int[] SNAPSHOT_COUNTS = {500, 2000, 20_000};
  private static final int DEFAULT_CHECKPOINT_SECONDS = 60;
  private static final int DEFAULT_SNAPSHOT_COUNT = 100_000;

  private final PrintStream out;
  private final Run.RunReport report;
  private final FaultRuns runner;

  JepsenCommands(PrintStream out, Run.RunReport report) {
    this.out = out;
    this.report = report;
    this.runner = new FaultRuns(out, report);
  }

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "print this help")
  boolean help;

  public static void main(String[] arguments) {
    PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    System.exit(commandLine(new JepsenCommands(out, Report::write), out).execute(arguments));
  }

  /** Returns the parser: 2 is the exit code for wrong arguments, 1 for a run without a verdict. */
  static CommandLine commandLine(JepsenCommands main, PrintStream out) {
    return new CommandLine(main)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setErr(new PrintWriter(out, true, StandardCharsets.UTF_8))
        .setExecutionExceptionHandler(
            (e, command, parsed) -> {
              if (e instanceof IllegalArgumentException) {
                out.println(e.getMessage() + "\n\n" + command.getUsageMessage());
                return ExitCode.USAGE;
              } else if (e instanceof HarnessException || e instanceof IOException) {
                out.println("did not come to a verdict: " + e.getMessage());
                return ExitCode.SOFTWARE;
              }
              throw e;
            });
  }

  private static int exitCode(boolean isOk) {
    return isOk ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  @Command(description = "run one workload with one group of faults")
  int run(@Mixin Arguments arguments) throws IOException {
    return run(RunPlan.of(arguments.spec()), arguments.runs());
  }

  private int run(RunPlan plan, Path runs) throws IOException {
    RunResult result = new Run(plan, FaultRuns.directory(runs, plan.spec()), out, report).execute();
    result.print(out);
    if (result.isOk()) {
      Run.deleteMembersData(result.directory());
    }
    return exitCode(result.isOk());
  }

  @Command(description = "check the recorded history of a run again")
  int check(@Parameters(paramLabel = "DIRECTORY") Path directory) throws IOException {
    RunResult result = Run.judgeStored(directory, report);
    result.print(out);
    return exitCode(result.isOk());
  }

  @Command(description = "repeat the plan of a run; timing, and so the result, may differ")
  int replay(
      @Parameters(paramLabel = "DIRECTORY|plan.json") Path stored, @Mixin Arguments arguments)
      throws IOException {
    Path plan = Files.isDirectory(stored) ? stored.resolve(Run.PLAN) : stored;
    return run(Run.storedPlan(plan), arguments.runs());
  }

  @Command(description = "run all combinations of workloads and faults, and print the results")
  int matrix(@Mixin Arguments arguments) throws IOException {
    RunSpec common = arguments.spec(MATRIX_FAULTS.get(0), MATRIX_SECONDS);
    FaultRunSeries series =
        runner.grid("matrix", arguments, Workloads.shortOnes(), MATRIX_FAULTS, common);
    return conclude(series, series.table() + "\n" + series.summary());
  }

  @Command(
      description =
          "test for data loss: cut the power of all members, tear their writes, or flip a bit")
  int losses(@Mixin Arguments arguments) throws IOException {
    RunSpec common = arguments.spec(LOSSES_FAULTS.get(0), LOSSES_SECONDS, LOSSES_SNAPSHOT_COUNT);
    FaultRunSeries series =
        runner.grid("losses", arguments, LOSSES_WORKLOADS, LOSSES_FAULTS, common);
    return conclude(series, series.lossesTable());
  }

  @Command(
      description = "renew 1,000 leases while single members crash, pause, restart or are cut off")
  int renewals(@Mixin Arguments arguments) throws IOException {
    List<String> kinds = Arguments.names(arguments.faults, RENEWALS_FAULTS);
    RunSpec common = arguments.spec(kinds.get(0), RENEWALS_SECONDS);
    FaultRunSeries series = runner.begin("renewals", arguments);
    for (String faults : kinds) {
      runner.run(
          common
              .withWorkload(arguments.workload == null ? "lease-steady" : arguments.workload)
              .withFaults(faults),
          series,
          arguments.runs(),
          true);
    }
    return conclude(series, series.renewalsTable());
  }

  /** The comparison is meant to show etcd's violations; only Leasehold must pass. */
  @Command(description = "run the same tests on Leasehold and etcd, and compare the results")
  int compare(@Mixin Arguments arguments) throws IOException {
    List<String> groups = Arguments.names(arguments.faults, COMPARED_FAULTS);
    RunSpec common = arguments.spec(groups.get(0), COMPARED_SECONDS);
    FaultRunSeries series = runner.begin("compare", arguments);
    for (String workload : Arguments.names(arguments.workload, COMPARED_WORKLOADS)) {
      for (String faults : groups) {
        RunSpec spec = common.withWorkload(workload).withFaults(faults);
        runner.run(spec.withTarget(ServerProgram.LEASEHOLD), series, arguments.runs(), true);
        runner.run(spec.withTarget(ServerProgram.ETCD), series, arguments.runs(), false);
      }
    }
    out.println("\n" + series.comparison());
    return exitCode(
        series.runs().stream()
            .allMatch(run -> run.spec().target() == ServerProgram.ETCD || run.isOk()));
  }

  @Command(description = "print the result tables of recorded series")
  int table(@Parameters(paramLabel = "FILE", arity = "1..*") List<Path> files) throws IOException {
    FaultRunSeries series = FaultRunSeries.read(files);
    return conclude(
        series,
        String.join(
            "\n",
            series.table(),
            series.summary(),
            series.renewalsTable(),
            series.lossesTable(),
            series.comparison()));
  }

  private int conclude(FaultRunSeries series, String tables) {
    out.println("\n" + tables);
    out.println(series.total());
    return exitCode(series.isOk());
  }

  @Command(description = "run random workloads and faults for a number of hours")
  int soak(
      @Mixin Arguments arguments,
      @Option(
              names = "--hours",
              paramLabel = "H",
              defaultValue = "1",
              description = "start no new run after this many hours")
          double hours,
      @Option(
              names = "--keep-going",
              arity = "1",
              paramLabel = "true|false",
              defaultValue = "true",
              description = "whether to continue after a failed run")
          boolean keepsGoing)
      throws IOException {
    long endNanos = System.nanoTime() + (long) (hours * Duration.ofHours(1).toNanos());
    long seed = arguments.seed();
    Random random = new Random(seed);
    RunSpec common = arguments.spec("none", SOAK_SECONDS);
    FaultRunSeries series = runner.begin("soak", arguments);
    out.println("soak, seed " + seed);
    while (System.nanoTime() - endNanos < 0 && (keepsGoing || series.isOk() || series.isEmpty())) {
      RunSpec spec =
          common
              .withWorkload(any(Workloads.shortOnes(), random))
              .withSeed(random.nextInt(1_000_000))
              .withSize(SIZES[random.nextInt(SIZES.length)])
              .withCheckpointSeconds(CHECKPOINT_SECONDS[random.nextInt(CHECKPOINT_SECONDS.length)])
              .withSnapshotCount(SNAPSHOT_COUNTS[random.nextInt(SNAPSHOT_COUNTS.length)])
              .withFaults(any(SOAK_FAULTS, random));
      if (arguments.scale == null) {
        spec = spec.withScale(Scale.draw(spec.seed()));
      }
      if (random.nextInt(3) == 0) {
        spec =
            spec.withCheckpointSeconds(DEFAULT_CHECKPOINT_SECONDS)
                .withSnapshotCount(DEFAULT_SNAPSHOT_COUNT);
      }
      runner.run(spec, series, arguments.runs(), true);
      out.println("so far: " + series.total());
    }
    return conclude(series, series.table() + "\n" + series.summary());
  }

  @Command(
      description =
          "test a cluster's life cycle with random operations, faults and operator mistakes")
  int life(@Mixin LifeCycleCommand command) {
    return exitCode(command.run(out));
  }

  @Command(description = "run members with known bugs, and check that the tests find each bug")
  int bugs(
      @Mixin Arguments arguments,
      @Option(
              names = "--bug",
              paramLabel = "NAME|none",
              defaultValue = "",
              description =
                  "bug to test, by default all; none runs the unchanged product, which must pass")
          String name,
      @Option(
              names = "--all-steps",
              description = "use all kinds of steps when a life-cycle run looks for a bug")
          boolean takesAllSteps)
      throws IOException {
    if (name.equals(NO_BUG)) {
      return withoutBugs(arguments);
    }
    BugHunt hunt = new BugHunt(out, report);
    for (Bug bug : name.isEmpty() ? BugBank.all() : List.of(BugBank.of(name))) {
      if (bug.needsLifeCycles()) {
        hunt.huntInLifeCycles(
            bug,
            Objects.requireNonNullElse(arguments.seed, bug.seed()),
            Objects.requireNonNullElse(arguments.seconds, bug.seconds()),
            takesAllSteps,
            FaultRuns.directory(arguments.runs(), bug.name()));
      } else {
        RunSpec spec = changed(BugHunt.spec(bug), arguments);
        hunt.hunt(bug, spec, FaultRuns.directory(arguments.runs(), spec));
      }
    }
    out.println("\n" + hunt.table());
    out.println(hunt.total());
    return exitCode(hunt.isOk());
  }

  private int withoutBugs(Arguments arguments) throws IOException {
    Set<RunSpec> specs = new LinkedHashSet<>();
    for (Bug bug : BugBank.all()) {
      if (!bug.needsLifeCycles()) {
        specs.add(changed(BugHunt.spec(bug), arguments));
      }
    }
    FaultRunSeries series = runner.begin("bugs-none", arguments);
    for (RunSpec spec : specs) {
      runner.run(spec, series, arguments.runs(), true);
    }
    return conclude(series, series.table());
  }

  private static RunSpec changed(RunSpec spec, Arguments arguments) {
    RunSpec longEnough = arguments.seconds == null ? spec : spec.withSeconds(arguments.seconds);
    return arguments.seed == null ? longEnough : longEnough.withSeed(arguments.seed);
  }

  private static String any(List<String> names, Random random) {
    return names.get(random.nextInt(names.size()));
  }
}

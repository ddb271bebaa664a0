package io.leasehold.bench.run;

import static java.util.Objects.requireNonNullElse;

import io.leasehold.bench.clients.HeldLocksBench;
import io.leasehold.bench.clients.KeptLeasesBench;
import io.leasehold.bench.clients.LockFailoverBench;
import io.leasehold.bench.clients.LocksBench;
import io.leasehold.bench.clients.PartitionsBench;
import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchCluster.SecurityMode;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.report.Measurement;
import io.leasehold.bench.report.ResultComparison;
import io.leasehold.bench.report.ResultTable;
import io.leasehold.bench.report.SizingTables;
import io.leasehold.bench.report.Table;
import io.leasehold.bench.scenario.BenchProgress;
import io.leasehold.bench.scenario.Scenario;
import io.leasehold.bench.scenario.Scenarios;
import io.leasehold.bench.wide.WideOptions;
import io.leasehold.bench.wide.WideRun;
import io.leasehold.bench.wide.WideTable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the benchmark commands. Exits with 0 if all measurements succeeded. Main thread only. */
@Command(
    name = "bench",
    description = "Puts load on Leasehold or etcd and prints throughput, latency and CPU time.",
    subcommands = {
      LocksBench.class,
      HeldLocksBench.class,
      LockFailoverBench.class,
      PartitionsBench.class,
      KeptLeasesBench.class,
      HelpCommand.class
    })
public final class BenchCommands {
  private static final int COMPARE_ROUNDS = 2;

  /** The scenarios in which the generator must be fastest. */
  private static final List<String> CEILING =
      List.of(
          "renew-leader", "renew-leader-streams", "renew-batch-leader", "grant-256", "json-put-64");

  private final PrintStream out;
  private final BenchProgress progress;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "print this help")
  boolean help;

  BenchCommands(PrintStream out, boolean isTerminal) {
    this.out = out;
    this.progress = new BenchProgress(out, isTerminal);
  }

  public static void main(String[] words) {
    int code =
        new BenchCommands(System.out, Boolean.getBoolean("bench.terminal")).parser().execute(words);
    System.out.flush();
    // Threads of gRPC and jetcd may still be running.
    System.exit(code);
  }

  /** Returns the parser. A missing or unknown command exits with 2, any other failure with 1. */
  CommandLine parser() {
    return new CommandLine(this)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOverwrittenOptionsAllowed(true)
        .setParameterExceptionHandler(
            (e, words) -> {
              if (e.getCommandLine().getParent() != null) {
                return failed(e.getMessage() + "; see bench help " + words[0]);
              }
              out.print(
                  words.length == 0
                      ? e.getCommandLine().getUsageMessage()
                      : "bench: no command " + words[0] + "; see bench help\n");
              return ExitCode.USAGE;
            })
        .setExecutionExceptionHandler(
            (e, command, parsed) -> {
              if (e instanceof BenchException) {
                return failed(String.valueOf(e.getMessage()));
              }
              throw e;
            });
  }

  private static int failed(String why) {
    System.err.println("bench: " + why);
    return ExitCode.SOFTWARE;
  }

  @Command(description = "list the scenarios")
  void list() {
    Table table = new Table().ofWords();
    for (Scenario scenario : Scenarios.all()) {
      table.row(scenario.name(), scenario.what(), scenario.isFresh() ? "a fresh cluster" : "");
    }
    out.print(table);
  }

  @Command(description = "measure; without names, all scenarios that need no fresh cluster")
  int run(@Mixin RunOptions options) throws InterruptedException {
    Supplier<BenchCluster> external =
        options.endpoints.isEmpty() ? null : () -> BenchCluster.at(options.endpoints);
    return measure(options, Scenarios.simple(), external, ResultTable::of);
  }

  @Command(description = "measure what leases, keys and renewals cost, and what a cluster holds")
  int sizing(@Mixin RunOptions options) throws InterruptedException {
    if (!options.endpoints.isEmpty()) {
      throw new BenchException("--endpoints: sizing measures members that it starts");
    }
    return measure(options, SizingTables.SCENARIOS, null, SizingTables::of);
  }

  @Command(description = "measure the generator itself, against a stub server")
  int ceiling(@Mixin RunOptions options) throws InterruptedException {
    if (options.access() != SecurityMode.OPEN) {
      throw new BenchException("ceiling: the stub server supports only plain text");
    }
    if (options.isJournalled) {
      throw new BenchException("ceiling: the stub server has no disk");
    }
    try (StubServerProcess stub = StubServerProcess.start()) {
      return measure(options, CEILING, stub::cluster, ResultTable::of);
    }
  }

  @Command(description = "measure the tables of performance.md, and write them there")
  int figures(
      @Parameters(
              paramLabel = "TABLE",
              arity = "0..*",
              description = "etcd, curator or journalled; default all")
          @Nullable List<String> names)
      throws InterruptedException, IOException {
    List<PublishedTable> tables =
        names == null ? PublishedTables.ALL : names.stream().map(PublishedTables::named).toList();
    List<String> slower = new TablePublisher(progress, out).write(tables, TablePublisher.PAGE);
    slower.forEach(row -> out.println("worse than the former release: " + row));
    return slower.isEmpty() ? 0 : 1;
  }

  @Command(description = "measure each feature through each interface, on two sizes of input")
  int wide(@Mixin WideOptions options) throws InterruptedException, IOException {
    PublishedTable published = new PublishedTable("wide", List.of(), List.of());
    if (options.isPublished()) {
      published.check(Files.readString(TablePublisher.PAGE));
    }
    String commit = TablePublisher.commit(options.release());
    WideTable table = WideRun.measure(options, out);
    String text = table.render(commit, LocalDate.now(ZoneOffset.UTC));
    out.println();
    out.print(text);
    if (options.isPublished()) {
      Files.writeString(
          TablePublisher.PAGE, published.replaceIn(Files.readString(TablePublisher.PAGE), text));
    }
    return table.hasFailures() && !options.isFormer() ? 1 : 0;
  }

  @Command(name = StubServerProcess.COMMAND, hidden = true)
  void serveStub() throws IOException {
    StubServerProcess.serve(out);
  }

  /** Runs all rounds, and prints the results in the given format. */
  private int measure(
      RunOptions options,
      List<String> byDefault,
      @Nullable Supplier<BenchCluster> external,
      Function<List<Measurement>, ?> format)
      throws InterruptedException {
    List<Scenario> scenarios = options.scenarios(byDefault);
    List<Measurement> results = new ArrayList<>();
    try (Runner runner = new Runner(options, options.target, external, progress, out)) {
      for (int round = 1; round <= requireNonNullElse(options.rounds, 1); round++) {
        runner.round(round, scenarios, results::add);
      }
      out.println();
      out.print(format.apply(results));
      return runner.failures() == 0 ? 0 : 1;
    }
  }

  @Command(description = "measure Leasehold and another server, and compare them")
  int compare(
      @Mixin RunOptions options,
      @Option(
              names = "--against",
              paramLabel = "etcd|former",
              defaultValue = "etcd",
              description = "former: the release that tools/former-release has built; default etcd")
          BenchTarget second,
      @Option(names = "--together", description = "load both at the same time, at --rate")
          boolean isTogether)
      throws InterruptedException, ExecutionException {
    List<Scenario> scenarios = options.scenarios(Scenarios.simple());
    int rounds = requireNonNullElse(options.rounds, COMPARE_ROUNDS);
    BenchTarget first = BenchTarget.LEASEHOLD;
    if (second == first) {
      throw new BenchException("--against: choose etcd or former");
    }
    ResultComparison comparison = new ResultComparison(first.label(), second.label());
    int failures =
        isTogether
            ? runTogether(options, scenarios, rounds, second, comparison)
            : runInTurn(options, scenarios, rounds, second, comparison);
    out.println();
    out.print(comparison);
    return failures == 0 ? 0 : 1;
  }

  /** Keeps both clusters through all rounds. Returns how many scenarios failed. */
  private int runTogether(
      RunOptions options,
      List<Scenario> scenarios,
      int rounds,
      BenchTarget second,
      ResultComparison comparison)
      throws InterruptedException, ExecutionException {
    if (options.load.ratePerSecond == null) {
      throw new BenchException("--together: give a --rate that both clusters can take");
    }
    for (Scenario scenario : scenarios) {
      if (scenario.isFresh() || scenario.isLeaseholdOnly()) {
        throw new BenchException(
            "--together: " + scenario.name() + " cannot share its time with another cluster");
      }
    }
    BenchTarget first = BenchTarget.LEASEHOLD;
    ExecutorService other = Executors.newSingleThreadExecutor();
    try (Runner ours = new Runner(options, first, null, progress.of(first.label()), out);
        Runner theirs = new Runner(options, second, null, progress.of(second.label()), out)) {
      for (int round = 1; round <= rounds; round++) {
        for (Scenario scenario : scenarios) {
          int now = round;
          Phaser together = new Phaser(2);
          Future<?> done =
              other.submit(
                  () -> {
                    theirs.run(scenario, now, comparison::addSecond, together);
                    return null;
                  });
          ours.run(scenario, now, comparison::addFirst, together);
          done.get();
        }
      }
      return ours.failures() + theirs.failures();
    } finally {
      other.shutdownNow();
    }
  }

  /** Starts new members for each turn. Returns how many scenarios failed. */
  private int runInTurn(
      RunOptions options,
      List<Scenario> scenarios,
      int rounds,
      BenchTarget second,
      ResultComparison comparison)
      throws InterruptedException {
    BenchTarget first = BenchTarget.LEASEHOLD;
    int failures = 0;
    for (int round = 1; round <= rounds; round++) {
      for (BenchTarget target : List.of(first, second)) {
        out.printf("round %d of %d: %s%n", round, rounds, target.label());
        BenchProgress here = progress.of(round + "/" + rounds + " " + target.label());
        try (Runner runner = new Runner(options, target, null, here, out)) {
          runner.round(
              round, scenarios, target == first ? comparison::addFirst : comparison::addSecond);
          failures += runner.failures();
        }
      }
    }
    return failures;
  }
}

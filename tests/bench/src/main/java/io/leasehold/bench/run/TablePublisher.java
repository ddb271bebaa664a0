package io.leasehold.bench.run;

import static java.util.Objects.requireNonNullElse;

import io.leasehold.bench.report.Measurement;
import io.leasehold.bench.scenario.BenchProgress;
import io.leasehold.bench.scenario.Scenario;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures the tables of performance.md, and writes them there. The clusters take turns in each
 * round, so that a slow minute of the machine affects all. Main thread only.
 */
final class TablePublisher {
  static final Path PAGE = Distribution.ROOT.resolve("docs/reference/performance.md");

  private static final int ROUNDS = 5;
  private static final Pattern TRAINING =
      Pattern.compile("\\S*sh \\S*scripts/(in-background|train-start) .*");

  private final BenchProgress progress;
  private final PrintStream out;

  TablePublisher(BenchProgress progress, PrintStream out) {
    this.progress = progress;
    this.out = out;
  }

  /**
   * Replaces each table in a page as soon as it is measured, and returns the rows that are worse
   * than in the former release.
   */
  List<String> write(List<PublishedTable> tables, Path page)
      throws InterruptedException, IOException {
    for (PublishedTable table : tables) {
      table.check(Files.readString(page));
    }
    String commit = commit(Distribution.ROOT);
    Conditions.await(
        "no CDS or AOT cache is being made",
        Duration.ofMinutes(15),
        () ->
            ProcessHandle.allProcesses()
                .flatMap(process -> process.info().commandLine().stream())
                .noneMatch(TRAINING.asMatchPredicate()));
    List<String> worse = new ArrayList<>();
    for (PublishedTable table : tables) {
      TableText text = new TableText(table.columns());
      for (TableSection section : table.sections()) {
        measure(section, table.columns(), text);
      }
      String rendered =
          text.render(
              commit, LocalDate.now(ZoneOffset.UTC), Runtime.getRuntime().availableProcessors());
      out.print(rendered);
      Files.writeString(page, table.replaceIn(Files.readString(page), rendered));
      text.worseRows().forEach(row -> worse.add(table.name() + ", " + row));
    }
    return worse;
  }

  /** Names the commit of this checkout, or of the former release. */
  static String commit(Path release) throws IOException {
    Path recorded = release.resolve("commit");
    String state = Files.exists(recorded) ? Files.readString(recorded).strip() : "--dirty";
    return HostPrograms.run(
            "git", "-C", Distribution.ROOT.toString(), "describe", "--always", state)
        .strip();
  }

  private void measure(TableSection section, List<TableColumn> columns, TableText text)
      throws InterruptedException {
    RunOptions options = section.runOptions();
    Map<TableColumn, ColumnRunner> runners = new EnumMap<>(TableColumn.class);
    columns.forEach(column -> runners.put(column, column.runner(options, progress, out)));
    Map<TableColumn, List<Measurement>> results = new EnumMap<>(TableColumn.class);
    try {
      for (int round = 1; round <= requireNonNullElse(options.rounds, ROUNDS); round++) {
        for (Map.Entry<TableColumn, ColumnRunner> entry : runners.entrySet()) {
          List<Measurement> turn = takeTurn(section, entry.getKey(), entry.getValue(), round);
          results.computeIfAbsent(entry.getKey(), column -> new ArrayList<>()).addAll(turn);
          text.addDisk(entry.getValue().disk());
        }
      }
    } finally {
      runners.values().forEach(ColumnRunner::close);
    }
    text.add(section, results);
  }

  private static List<Measurement> takeTurn(
      TableSection section, TableColumn column, ColumnRunner runner, int round)
      throws InterruptedException {
    // Loaded members go on compiling, so they are paused. Others would only gain an election by it.
    boolean isLoaded = section.warmUpSeconds() > 0;
    if (isLoaded) {
      runner.resume();
      if (round == 1) {
        // etcd has no JIT compiler.
        warmUp(runner, section, column == TableColumn.ETCD ? 0 : section.warmUpSeconds());
      }
    }
    List<Measurement> results = new ArrayList<>();
    for (Scenario scenario : section.scenarios()) {
      if (runner.supports(scenario)) {
        results.add(runner.measure(scenario, round));
      }
    }
    if (isLoaded) {
      runner.pause();
    }
    return results;
  }

  /** Runs each scenario at least once, and repeats them until the time is over. */
  private static void warmUp(ColumnRunner runner, TableSection section, int seconds)
      throws InterruptedException {
    List<Scenario> scenarios =
        Stream.concat(section.warmUpLoad().stream(), section.scenarios().stream())
            .filter(runner::supports)
            .toList();
    // The first scenario also starts the members, which does not count as load.
    double firstSeconds = runner.measure(scenarios.get(0), 0).result().seconds();
    long endNanos = System.nanoTime() + (long) ((seconds - firstSeconds) * 1e9);
    for (int i = 1; i < scenarios.size() || System.nanoTime() - endNanos < 0; i++) {
      runner.measure(scenarios.get(i % scenarios.size()), 0);
    }
  }
}

package io.leasehold.bench.run;

import static java.util.Objects.requireNonNullElse;

import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.report.Measurement;
import io.leasehold.bench.report.Samples;
import io.leasehold.bench.scenario.BenchProgress;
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
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Measures this build, the former release and etcd, and writes the table of performance.md. The
 * three take turns in each round, so that a slow minute of the machine affects all. Main thread
 * only.
 */
final class PublishedTable {
  private static final int ROUNDS = 5;
  private static final Pattern TABLE =
      Pattern.compile("(?s)(?<=<!-- figures -->\n).*(?=<!-- /figures -->)");
  private static final Pattern TRAINING =
      Pattern.compile("\\S*sh \\S*scripts/(in-background|train-start) .*");

  private final BenchProgress progress;
  private final PrintStream out;
  private final List<Measurement> all = new ArrayList<>();
  private final StringBuilder rows = new StringBuilder();
  private final List<String> slower = new ArrayList<>();

  PublishedTable(BenchProgress progress, PrintStream out) {
    this.progress = progress;
    this.out = out;
  }

  /**
   * Replaces the table in a page, and returns the rows that are worse than in the former release.
   */
  List<String> write(List<TableSection> sections, Path page)
      throws InterruptedException, IOException {
    if (!TABLE.matcher(Files.readString(page)).find()) {
      throw new BenchException(page + " lacks the lines <!-- figures --> and <!-- /figures -->");
    }
    Stream.of(BenchTarget.values()).forEach(BenchTarget::check);
    String commit =
        HostPrograms.run(
                "git", "-C", Distribution.ROOT.toString(), "describe", "--always", "--dirty")
            .strip();
    Conditions.await(
        "no CDS or AOT cache is being made",
        Duration.ofMinutes(15),
        () ->
            ProcessHandle.allProcesses()
                .flatMap(process -> process.info().commandLine().stream())
                .noneMatch(TRAINING.asMatchPredicate()));
    for (TableSection section : sections) {
      add(section, measure(section));
    }
    String table = heading(commit) + rows + TableSection.NOTES;
    out.print(table);
    Files.writeString(
        page, TABLE.matcher(Files.readString(page)).replaceFirst(Matcher.quoteReplacement(table)));
    return slower;
  }

  private List<Measurement> measure(TableSection section) throws InterruptedException {
    RunOptions options =
        CommandLine.populateCommand(new RunOptions(), section.options().split(" ", -1));
    List<Runner> runners =
        Stream.of(BenchTarget.values())
            .map(target -> new Runner(options, target, null, progress.of(target.label()), out))
            .toList();
    List<Measurement> results = new ArrayList<>();
    // Loaded members go on compiling, so they are paused. Others would only gain an election by it.
    boolean takesTurns = section.warmUpSeconds() > 0;
    try {
      for (int round = 1; round <= requireNonNullElse(options.rounds, ROUNDS); round++) {
        for (Runner runner : runners) {
          if (takesTurns) {
            runner.resume();
          }
          long warmNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(section.warmUpSeconds());
          while (round == 1 && System.nanoTime() - warmNanos < 0) {
            runner.round(0, section.scenarios(), unmeasured -> {});
          }
          runner.round(round, section.scenarios(), results::add);
          if (runner.failures() > 0) {
            throw new BenchException("a scenario failed, so the table stays as it is");
          }
          if (takesTurns) {
            runner.pause();
          }
        }
      }
    } finally {
      runners.forEach(Runner::close);
    }
    return results;
  }

  private void add(TableSection section, List<Measurement> results) {
    all.addAll(results);
    rows.append("| **").append(section.title()).append("** |\n");
    for (TableSection.Row row : section.rows()) {
      Samples ours = samples(results, BenchTarget.LEASEHOLD, row);
      Samples former = samples(results, BenchTarget.FORMER, row);
      Samples etcd = samples(results, BenchTarget.ETCD, row);
      rows.append("| %s | %s | %s | %s |\n".formatted(row.label(), ours, etcd, former));
      if (ours.areWorseThan(former)) {
        slower.add(section.title() + ": " + row.label());
      }
    }
  }

  private static Samples samples(
      List<Measurement> results, BenchTarget target, TableSection.Row row) {
    return new Samples(
        of(results, target)
            .filter(one -> one.scenario().equals(row.scenario().name()))
            .flatMap(one -> one.result().figures().stream())
            .filter(figure -> row.figures().contains(figure.name()))
            .toList());
  }

  private static Stream<Measurement> of(List<Measurement> results, BenchTarget target) {
    return results.stream().filter(one -> one.setup().target().equals(target.label()));
  }

  private String heading(String commit) throws IOException {
    return
"""

Commit `%s`, %s, JDK %s, %s processors.

| | Leasehold | etcd %s | former release (`%.8s`) |
|---|---:|---:|---:|
"""
        .formatted(
            commit,
            LocalDate.now(ZoneOffset.UTC),
            all.get(0).setup().jdk(),
            Runtime.getRuntime().availableProcessors(),
            of(all, BenchTarget.ETCD).findFirst().orElseThrow().setup().version(),
            Files.readString(Distribution.FORMER.resolve("commit")));
  }
}

package io.leasehold.jepsen.run;

import io.leasehold.jepsen.trace.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates the results of consecutive fault runs. Persists each as it finishes, so an interrupted
 * series is not lost. Single-threaded.
 */
final class FaultRunSeries {
  private final List<RunSummary> runs = new ArrayList<>();
  private final @Nullable Path log;

  FaultRunSeries() {
    this(null);
  }

  /**
   * Begins a series.
   *
   * @param log to which each run is appended as a line
   */
  FaultRunSeries(@Nullable Path log) {
    this.log = log;
  }

  /**
   * Resumes an interrupted series.
   *
   * @throws IOException if its file cannot be read
   */
  static FaultRunSeries goingOn(Path log) throws IOException {
    FaultRunSeries series = new FaultRunSeries(log);
    series.runs.addAll(read(List.of(log)).runs);
    return series;
  }

  /**
   * Reads stored series results.
   *
   * @throws IOException if a file cannot be read
   */
  static FaultRunSeries read(List<Path> logs) throws IOException {
    FaultRunSeries series = new FaultRunSeries();
    for (Path log : logs) {
      for (String line : Files.readAllLines(log)) {
        series.runs.add(Json.read(line, RunSummary.class));
      }
    }
    return series;
  }

  void add(RunResult result) throws IOException {
    add(RunSummary.of(result));
  }

  /** A run that did not come to a verdict. */
  void addUnfinished(RunSpec spec) throws IOException {
    add(RunSummary.unfinished(spec));
  }

  void add(RunSummary run) throws IOException {
    runs.add(run);
    if (log != null) {
      Files.createDirectories(log.toAbsolutePath().getParent());
      Files.writeString(
          log, Json.write(run) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }

  List<RunSummary> runs() {
    return List.copyOf(runs);
  }

  /** Returns whether a run of this kind was OK, whatever its seed. */
  boolean hasOk(RunSpec spec) {
    return runs.stream()
        .anyMatch(run -> run.isOk() && run.spec().withSeed(spec.seed()).equals(spec));
  }

  boolean isEmpty() {
    return runs.isEmpty();
  }

  boolean isOk() {
    return !runs.isEmpty() && runs.stream().allMatch(RunSummary::isOk);
  }

  /** Returns a Markdown table of all runs, the last row for all of them together. */
  String table() {
    StringBuilder table =
        new StringBuilder(
            """
            | workload | faults | seed | verdict | operations | leases | leader changes | faults | violations |
            |---|---|---:|---|---:|---:|---:|---:|---:|
            """);
    for (RunSummary run : runs) {
      RunSpec spec = run.spec();
      table.append(
          counts(
              "%s | %s | %s | %s"
                  .formatted(spec.workload(), spec.faults(), spec.seed(), run.verdict()),
              List.of(run)));
    }
    return table
        .append(counts("**all " + runs.size() + " runs** | | | " + verdicts(runs), runs))
        .toString();
  }

  private static String counts(String firstCells, List<RunSummary> runs) {
    return String.format(
        Locale.ROOT,
        "| %s | %,.0f | %,.0f | %.0f | %.0f | %.0f |%n",
        firstCells,
        sum(runs, RunSummary.OPS),
        sum(runs, RunSummary.LEASES),
        sum(runs, RunSummary.LEADER_CHANGES),
        sum(runs, RunSummary.FAULTS),
        sum(runs, RunSummary.VIOLATIONS));
  }

  /** Returns two Markdown tables: results by workload and by fault group. */
  String summary() {
    return grouped("workload", run -> run.spec().workload())
        + "\n"
        + grouped("faults", run -> run.spec().faults());
  }

  private String grouped(String by, Function<RunSummary, String> group) {
    Map<String, List<RunSummary>> groups = new LinkedHashMap<>();
    for (RunSummary run : runs) {
      groups.computeIfAbsent(group.apply(run), name -> new ArrayList<>()).add(run);
    }
    StringBuilder table =
        new StringBuilder(
            "| "
                + by
                + " | runs | verdicts | operations | leases | renewals | locks | watch events"
                + " | leader changes | faults | violations |\n"
                + "|---|---:|---|---:|---:|---:|---:|---:|---:|---:|---:|\n");
    groups.forEach((name, members) -> table.append(group("`" + name + "`", members)));
    return table.append(group("**all**", runs)).toString();
  }

  private static String group(String name, List<RunSummary> runs) {
    return String.format(
        Locale.ROOT,
        "| %s | %d | %s | %,.0f | %,.0f | %,.0f | %,.0f | %,.0f | %,.0f | %,.0f | %,.0f |%n",
        name,
        runs.size(),
        verdicts(runs),
        sum(runs, RunSummary.OPS),
        sum(runs, RunSummary.LEASES),
        sum(runs, RunSummary.RENEWALS),
        sum(runs, RunSummary.LOCKS),
        sum(runs, RunSummary.WATCH_EVENTS),
        sum(runs, RunSummary.LEADER_CHANGES),
        sum(runs, RunSummary.FAULTS),
        sum(runs, RunSummary.VIOLATIONS));
  }

  /** Returns a Markdown table of the results for leases renewed on time. */
  String renewalsTable() {
    StringBuilder table =
        new StringBuilder(
            """
            | what befalls a member | seed | times | leader changes | renewals | leases renewed in time | lost |
            |---|---:|---:|---:|---:|---:|---:|
            """);
    for (RunSummary run : runs) {
      table.append(renewals(run.spec().faults(), Long.toString(run.spec().seed()), List.of(run)));
    }
    return table.append(renewals("**all**", "", runs)).toString();
  }

  private static String renewals(String name, String seed, List<RunSummary> runs) {
    return String.format(
        Locale.ROOT,
        "| %s | %s | %.0f | %.0f | %,.0f | %,.0f | %,.0f |%n",
        name,
        seed,
        sum(runs, RunSummary.FAULTS),
        sum(runs, RunSummary.LEADER_CHANGES),
        sum(runs, RunSummary.RENEWALS),
        sum(runs, RunSummary.RENEWED_IN_TIME),
        sum(runs, RunSummary.LOST));
  }

  /**
   * Returns a Markdown table of the changes acknowledged before faults and still present
   * afterwards.
   */
  String lossesTable() {
    StringBuilder table =
        new StringBuilder(
            """
            | faults | workload | seed | times | verdict | grants acknowledged before the last | puts | transactions | of all these lost | members back by snapshot |
            |---|---|---:|---:|---|---:|---:|---:|---:|---:|
            """);
    for (RunSummary run : runs) {
      table.append(
          losses(
              run.spec().faults(),
              run.spec().workload(),
              Long.toString(run.spec().seed()),
              List.of(run)));
    }
    return table.append(losses("**all**", "", "", runs)).toString();
  }

  private static String losses(String faults, String workload, String seed, List<RunSummary> runs) {
    return String.format(
        Locale.ROOT,
        "| %s | %s | %s | %.0f | %s | %,.0f | %,.0f | %,.0f | %,.0f | %,.0f |%n",
        faults,
        workload,
        seed,
        sum(runs, RunSummary.FAULTS),
        verdicts(runs),
        sum(runs, RunSummary.GRANTS_AT_STAKE),
        sum(runs, RunSummary.PUTS_AT_STAKE),
        sum(runs, RunSummary.TRANSACTIONS_AT_STAKE),
        sum(runs, RunSummary.MISSING),
        sum(runs, RunSummary.SNAPSHOTS_LOADED));
  }

  /** Returns a Markdown table of the same scenarios, one row for each target. */
  String comparison() {
    StringBuilder table =
        new StringBuilder(
            """
            | workload | faults | seed | target | leader changes | leases | ended too early | renewed in time | of them lost | most that a lease lived too long, s | most added by a leader change, s | violated |
            |---|---|---:|---|---:|---:|---:|---:|---:|---:|---:|---|
            """);
    List<RunSummary> sorted = new ArrayList<>(runs);
    sorted.sort(
        Comparator.comparing((RunSummary run) -> run.spec().workload())
            .thenComparing(run -> run.spec().faults())
            .thenComparingLong(run -> run.spec().seed())
            .thenComparing(run -> run.spec().target()));
    for (RunSummary run : sorted) {
      table.append(
          String.format(
              Locale.ROOT,
              "| %s | %s | %d | %s | %.0f | %,.0f | %,.0f | %,.0f | %,.0f | %.1f | %.1f | %s |%n",
              run.spec().workload(),
              run.spec().faults(),
              run.spec().seed(),
              run.spec().target().name().toLowerCase(Locale.ROOT),
              run.figure(RunSummary.LEADER_CHANGES),
              run.figure(RunSummary.LEASES),
              run.figure(RunSummary.EARLY),
              run.figure(RunSummary.RENEWED_IN_TIME),
              run.figure(RunSummary.LOST),
              run.figure(RunSummary.LATENESS_MAX) / 1e3,
              run.figure(RunSummary.ADDED_BY_CHANGE) / 1e3,
              violated(run)));
    }
    return table.toString();
  }

  private static String violated(RunSummary run) {
    return run.violated().isEmpty() ? run.verdict() : String.join(", ", run.violated());
  }

  /** Returns a one-line summary of the results so far. */
  String total() {
    return String.format(
        Locale.ROOT,
        "%d runs (%s), %,.0f operations, %,.0f leases (%,.0f renewed in time, %.0f lost), %.0f leader"
            + " changes, %.0f faults, %.0f violations",
        runs.size(),
        verdicts(runs),
        sum(runs, RunSummary.OPS),
        sum(runs, RunSummary.LEASES),
        sum(runs, RunSummary.RENEWED_IN_TIME),
        sum(runs, RunSummary.LOST),
        sum(runs, RunSummary.LEADER_CHANGES),
        sum(runs, RunSummary.FAULTS),
        sum(runs, RunSummary.VIOLATIONS));
  }

  private static String verdicts(List<RunSummary> runs) {
    Map<String, Integer> counts = new TreeMap<>();
    runs.forEach(run -> counts.merge(run.verdict(), 1, Integer::sum));
    List<String> parts = new ArrayList<>();
    counts.forEach((verdict, count) -> parts.add(count + " " + verdict));
    return String.join(", ", parts);
  }

  private static double sum(List<RunSummary> runs, String figure) {
    return runs.stream().mapToDouble(run -> run.figure(figure)).sum();
  }
}

package io.leasehold.bench.run;

import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.Measurement;
import io.leasehold.bench.report.MeasurementSetup;
import io.leasehold.bench.report.Samples;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Renders measurements as a Markdown table, and finds the rows that have become worse. */
final class TableText {
  private final List<TableColumn> columns;
  private final Map<TableColumn, MeasurementSetup> setups = new EnumMap<>(TableColumn.class);
  private final Set<String> disks = new LinkedHashSet<>();
  private final StringBuilder rows = new StringBuilder();
  private final List<String> worse = new ArrayList<>();

  TableText(List<TableColumn> columns) {
    // The former release is measured only to find the rows that have become worse.
    this.columns = columns.stream().filter(column -> column != TableColumn.FORMER).toList();
  }

  void addDisk(String description) {
    disks.add(description);
  }

  /** Adds a section's rows. A column that did not run a row's scenario gets a dash. */
  void add(TableSection section, Map<TableColumn, List<Measurement>> results) {
    results.forEach((column, measured) -> setups.putIfAbsent(column, measured.get(0).setup()));
    rows.append("| **").append(section.title()).append("** |\n");
    for (TableSection.Row row : section.rows()) {
      Map<TableColumn, Samples> cells = new EnumMap<>(TableColumn.class);
      results.forEach(
          (column, measured) -> samples(measured, row).ifPresent(cell -> cells.put(column, cell)));
      rows.append("| ").append(row.label());
      for (TableColumn column : columns) {
        rows.append(" | ").append(Objects.toString(cells.get(column), "–"));
      }
      rows.append(" |\n");
      Samples ours = cells.get(TableColumn.LEASEHOLD);
      Samples former = cells.get(TableColumn.FORMER);
      if (ours == null) {
        throw new BenchException(row.scenario().name() + " did not measure " + row.figures());
      }
      if (former != null && ours.areWorseThan(former)) {
        worse.add(section.title() + ": " + row.label());
      }
    }
  }

  private static Optional<Samples> samples(List<Measurement> results, TableSection.Row row) {
    List<Figure> figures =
        results.stream()
            .filter(one -> one.scenario().equals(row.scenario().name()))
            .flatMap(one -> one.result().figures().stream())
            .filter(figure -> row.figures().contains(figure.name()))
            .toList();
    return figures.isEmpty() ? Optional.empty() : Optional.of(new Samples(figures));
  }

  /** Returns the rows whose whole range is worse than the former release's. */
  List<String> worseRows() {
    return worse;
  }

  String render(String commit, LocalDate date, int processors) {
    List<String> headings = new ArrayList<>();
    for (TableColumn column : columns) {
      headings.add(column.heading(setup(column).version()));
    }
    return """
        Commit `%s`, %s, JDK %s, %s processors. Disk: %s.

        | | %s |
        |---|%s
        %s"""
        .formatted(
            commit,
            date,
            setup(TableColumn.LEASEHOLD).jdk(),
            processors,
            String.join("; ", disks),
            String.join(" | ", headings),
            "---:|".repeat(columns.size()),
            rows);
  }

  private MeasurementSetup setup(TableColumn column) {
    return Objects.requireNonNull(setups.get(column));
  }
}

package io.leasehold.bench.run;

import io.leasehold.bench.scenario.Scenario;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/**
 * Describes rows of a published table that are measured on the same clusters.
 *
 * @param options as for {@code bench run}
 * @param warmUpSeconds of unmeasured rounds on each cluster of JVMs
 * @param warmUpLoad further scenarios for those rounds, where the rows are too light to warm a JVM
 */
record TableSection(
    String title,
    String options,
    int warmUpSeconds,
    List<Scenario> warmUpLoad,
    List<TableSection.Row> rows) {
  /** A row, whose cells show all values of the named figures. */
  record Row(String label, Scenario scenario, List<String> figures) {}

  TableSection(String title, String options, int warmUpSeconds, List<Row> rows) {
    this(title, options, warmUpSeconds, List.of(), rows);
  }

  RunOptions runOptions() {
    return CommandLine.populateCommand(new RunOptions(), options.split(" ", -1));
  }

  /** Returns each scenario once, even if several rows show its figures. */
  List<Scenario> scenarios() {
    Set<String> names = new HashSet<>();
    return rows.stream().map(Row::scenario).filter(one -> names.add(one.name())).toList();
  }
}

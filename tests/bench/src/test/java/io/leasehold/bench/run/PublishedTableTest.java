package io.leasehold.bench.run;

import static io.leasehold.bench.run.TableColumn.ETCD;
import static io.leasehold.bench.run.TableColumn.FORMER;
import static io.leasehold.bench.run.TableColumn.LEASEHOLD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.bench.measure.CpuUse;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.Measurement;
import io.leasehold.bench.report.MeasurementSetup;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.bench.scenario.Scenarios;
import io.leasehold.harness.Distribution;
import java.nio.file.Files;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
final class PublishedTableTest {
  private static final TableSection PUTS =
      new TableSection(
          "Writes",
          "",
          0,
          List.of(new TableSection.Row("puts", Scenarios.named("put-1"), List.of("perSecond"))));

  @Test
  void rendersTheSetupAndADashForWhatASystemDidNotRun() throws Exception {
    TableText text = new TableText(List.of(LEASEHOLD, ETCD));
    text.addDisk("xfs");
    text.addDisk("xfs");
    text.add(PUTS, Map.of(LEASEHOLD, runs("put-1", 300, 100, 200), ETCD, runs("grant-1", 50)));

    assertThat(text.render("abc", LocalDate.of(2030, 1, 2), 4))
        .isEqualTo(
            """
            Commit `abc`, 2030-01-02, JDK 25, 4 processors. Disk: xfs.

            | | Leasehold | etcd 3.5.30 |
            |---|---:|---:|
            | **Writes** |
            | puts | 200 (100–300) | – |
            """);
  }

  @Test
  void reportsARowOnlyIfItsWholeRangeIsWorse() {
    TableText text = new TableText(List.of(LEASEHOLD, FORMER));
    text.add(PUTS, Map.of(LEASEHOLD, runs("put-1", 10, 30), FORMER, runs("put-1", 20, 40)));
    assertThat(text.worseRows()).isEmpty();

    text.add(PUTS, Map.of(LEASEHOLD, runs("put-1", 10, 19), FORMER, runs("put-1", 20, 40)));
    assertThat(text.worseRows()).containsExactly("Writes: puts");
  }

  @Test
  void eachTableReplacesOnlyItsOwnPartOfThePage() throws Exception {
    String page = Files.readString(Distribution.ROOT.resolve("docs/reference/performance.md"));
    for (PublishedTable table : PublishedTables.ALL) {
      page = table.replaceIn(page, "$1 " + table.name() + "\n");
    }

    assertThat(page)
        .contains("$1 etcd", "$1 curator", "$1 journalled", "¹ Different", "## Measure again");
    String[] aroundWideTable = page.split("<!-- /?figures: wide -->", -1);
    assertThat(aroundWideTable[0] + aroundWideTable[2]).doesNotContain("Commit `");
    assertThat(aroundWideTable[1]).contains("Commit `");
  }

  @Test
  void rejectsAnUnknownNameAndAPageWithoutMarkers() {
    assertThatThrownBy(() -> PublishedTables.named("consul"))
        .hasMessage("no table consul; choose from etcd, curator, journalled");
    assertThatThrownBy(() -> PublishedTables.named("curator").check("# Performance"))
        .hasMessageContaining("<!-- figures: curator -->");
  }

  @Test
  void runsAScenarioOnceForAllItsRows() {
    assertThat(PublishedTables.named("curator").sections().get(0).scenarios()).hasSize(4);
  }

  private static List<Measurement> runs(String scenario, double... rates) {
    MeasurementSetup setup =
        new MeasurementSetup(
            Instant.EPOCH, "", "3.5.30", 3, "", "25", MeasurementSetup.Start.WARM, 1);
    CpuUse cpu = new CpuUse(0, Map.of(), 0, 0);
    return DoubleStream.of(rates)
        .mapToObj(rate -> List.of(Figure.higher("perSecond", rate)))
        .map(figures -> new ScenarioResult(scenario, 0, 1, figures, Map.of(), "", cpu))
        .map(result -> new Measurement(setup, result))
        .toList();
  }
}

package io.leasehold.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.measure.CpuUse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
final class SizingTablesTest {
  private static Measurement measured(String scenario, Figure... figures) {
    return new Measurement(
        new MeasurementSetup(
            Instant.EPOCH, "leasehold", "1", 3, "open", "25", MeasurementSetup.Start.COLD, 1),
        ScenarioResult.of(
            scenario, 0, 1, List.of(figures), new IntervalStats(), new CpuUse(0, Map.of(), 0, 0)));
  }

  @Test
  void clusterCapacityIsDerivedFromMeasuredCosts() {
    String tables =
        SizingTables.of(
            List.of(
                measured(
                    "cost-lease",
                    Figure.lower("heapBytesEach", 64),
                    Figure.lower("diskBytesEach", 30)),
                measured("renew-all", Figure.lower("serverMicrosEach", 3))));
    assertThat(tables)
        .contains("| lease, granted | 64.0 |  | 30.0 |  |\n")
        .contains("| renewal |  |  |  | 3.0 |\n")
        .contains("| renewal in a batch |  |  |  |  |\n")
        // 4 GiB × 0.4 × 0.6 / 64 bytes; 3 × 2 cores × 0.5 / 3 µs; for each lease one in 20 s.
        .contains("| 2 cores, 4 GiB each | 16,000,000 | 1,000,000 | 20,000,000 |  |\n");
  }

  @Test
  void nothingMeasuredLeavesAllCellsEmpty() {
    assertThat(SizingTables.of(List.of())).contains("| put |  |  |  |  |\n").doesNotContain("NaN");
  }
}

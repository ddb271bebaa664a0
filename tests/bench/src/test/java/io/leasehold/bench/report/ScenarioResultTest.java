package io.leasehold.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.bench.measure.CpuUse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
final class ScenarioResultTest {
  @Test
  void jsonIsOneLineThatStartsWithRunMetadata() {
    ScenarioResult result =
        new ScenarioResult(
            "renew-leader",
            5,
            10.0021,
            List.of(
                Figure.higher("perSecond", 123_456.789),
                Figure.fact("operations", 1_234_567),
                Figure.lower("p99Millis", Double.NaN)),
            Map.of("UNAVAILABLE", 3L),
            "UNAVAILABLE: disconnected",
            new CpuUse(1.5, Map.of("n1", 2.25), 0, 0.125));
    assertThat(result.json(Map.of("target", "etcd")))
        .isEqualTo(
            "{\"target\":\"etcd\",\"scenario\":\"renew-leader\",\"warmUpSeconds\":5,"
                + "\"seconds\":10.002,\"figures\":{\"perSecond\":123460,\"operations\":1234567,"
                + "\"p99Millis\":null},\"errors\":{\"UNAVAILABLE\":3},"
                + "\"firstError\":\"UNAVAILABLE: disconnected\",\"generatorCpuSeconds\":1.5,"
                + "\"serverCpuSeconds\":{\"n1\":2.25},\"foreignCpuShare\":0.125}");
  }

  @Test
  void idleCostAndCompilerAreShownApartFromTheWork() {
    List<Figure> figures = List.of(Figure.fact("operations", 1_000_000));
    CpuUse loaded = new CpuUse(0, Map.of("n1", 10.0), 3, 0);
    CpuUse idle = new CpuUse(0, Map.of("n1", 2.0), 1, 0);

    ScenarioResult result =
        new ScenarioResult("made-up", 1, 8, figures, Map.of(), "", loaded).withIdleCost(idle, 4);

    assertThat(result.value("compilerMicrosEach")).isEqualTo(3);
    assertThat(result.value("idleMicrosEach")).isEqualTo(2);
    assertThat(result.value("workMicrosEach")).isEqualTo(5);
  }

  @Test
  void everyLineSaysWhatItWasMeasuredOn() {
    Measurement measured =
        new Measurement(
            new MeasurementSetup(
                Instant.parse("2026-11-22T11:00:00.5Z"),
                "leasehold",
                "3.5.0",
                3,
                "mutual TLS",
                "25.0.1",
                MeasurementSetup.Start.WARM,
                2),
            made(Figure.higher("perSecond", 10)));
    assertThat(measured.json())
        .startsWith(
            "{\"at\":\"2026-11-22T11:00:00Z\",\"target\":\"leasehold\",\"version\":\"3.5.0\","
                + "\"members\":3,\"access\":\"mutual TLS\",\"jdk\":\"25.0.1\","
                + "\"start\":\"warm\",\"processors\":")
        .contains(",\"round\":2,\"scenario\":\"made-up\",");
    assertThat(ResultTable.of(List.of(measured)).toString())
        .startsWith("made-up  on                 3 members, mutual TLS, JDK 25.0.1, warm\n");
  }

  @Test
  void unknownValuesAreOmitted() {
    Measurement measured =
        new Measurement(
            new MeasurementSetup(
                Instant.EPOCH,
                "127.0.0.1:2379",
                "3.4.23",
                1,
                "",
                "",
                MeasurementSetup.Start.UNKNOWN,
                1),
            made());
    assertThat(measured.json()).doesNotContain("jdk").contains("\"start\":\"unknown\"");
    assertThat(ResultTable.of(List.of(measured)).toString()).contains("1 member\n");
  }

  @Test
  void addedFiguresComeFirst() {
    ScenarioResult more = made(Figure.fact("a", 1)).with(Figure.fact("b", 2), Figure.fact("c", 3));
    assertThat(more.figures()).extracting(Figure::name).containsExactly("b", "c", "a");
    assertThat(more.value("c")).isEqualTo(3);
    assertThat(more.value("d")).isNaN();
  }

  private static ScenarioResult made(Figure... figures) {
    return new ScenarioResult(
        "made-up", 1, 2, List.of(figures), Map.of(), "", new CpuUse(0, Map.of(), 0, 0));
  }
}

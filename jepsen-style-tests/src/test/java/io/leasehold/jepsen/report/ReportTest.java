package io.leasehold.jepsen.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.leasehold.jepsen.check.Verdict;
import io.leasehold.jepsen.check.Verdicts;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.Phase;
import io.leasehold.jepsen.trace.Json;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.Request;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the report pages without running scripts, including the embedded plot data. */
@Tag("tools")
class ReportTest {
  private static final String HOSTILE = "</script><script>alert('x')</script><b a=\"&\u0000";

  @TempDir Path directory;

  @Test
  void everyPropertyHasARowWithItsRuling() throws IOException {
    FakeRun run = new FakeRun(1, 9, 30_000);
    Document page = write(run, Report.REPORT);
    for (Verdict verdict : run.verdicts().each()) {
      Element row = page.selectXpath("//tr[td[1]='" + verdict.property() + "']").first();
      assertThat(row).as("%s", verdict.property()).isNotNull();
      assertThat(row.child(1).text()).isNotEmpty();
      assertThat(row.child(2).text()).isEqualTo(verdict.ruling().name().replace('_', ' '));
      assertThat(row.child(3).text()).contains(verdict.reason());
    }
  }

  @Test
  void violationIsShownWithItsEvidenceAndRelatedOperations() throws IOException {
    Document page = write(new FakeRun(1, 3, 20_000).withEarlyEnd(77, 6_000), Report.REPORT);
    assertThat(page.select(".banner").text()).startsWith("VIOLATED");
    assertThat(page.select("#violation-1").text())
        .contains("S1 never early", "lease 77", "6.900 s", "7.80", "n3", "ok: gone");
    List<JsonNode> bars = bars(page.select("figure").first());
    bars.removeIf(bar -> bar.get("lane").asText().equals("leader"));
    assertThat(bars).hasSize(3).allMatch(bar -> bar.get("words").asText().contains("lease 77"));
    assertThat(bars.stream().filter(bar -> bar.has("proof")).map(bar -> bar.get("proof").asText()))
        .containsExactly("1.1", "1.2");
    assertThat(bars.get(1).get("until").asDouble()).isBetween(10.9, 10.901);
  }

  @Test
  void timelineShowsEveryOperationAndAllEvidence() throws IOException {
    FakeRun run = new FakeRun(5, 6, 20_000).withEarlyEnd(77, 6_000).withTwoLeaders(9_000);
    List<JsonNode> bars = bars(write(run, Report.TIMELINE).selectFirst("#timeline"));
    for (Result result : Result.values()) {
      String kind = result.name().toLowerCase(Locale.ROOT);
      assertThat(bars.stream().filter(bar -> bar.get("kind").asText().equals(kind)))
          .hasSize((int) run.trace().ops().stream().filter(op -> op.result() == result).count());
    }
    assertThat(bars.stream().filter(bar -> bar.has("proof")).map(bar -> bar.get("proof").asText()))
        .containsExactlyInAnyOrder("1.1", "1.2", "2.1", "2.2");
  }

  @Test
  void plotBackgroundShowsFaultWindows() throws IOException {
    FakeRun run = new FakeRun(8, 3, 45_000).with(new Phase(Phase.FINAL, 40_000_000_000L));
    JsonNode bands = json(write(run, Report.REPORT).selectFirst("#background")).get("bands");
    List<FaultWindow> faults = run.trace().faults();
    for (int i = 0; i < faults.size(); i++) {
      assertThat(bands.get(i).get("name").asText()).isEqualTo(Phrases.fault(faults.get(i)));
      assertThat(bands.get(i).get("from").asDouble()).isEqualTo(faults.get(i).fromNanos() / 1e9);
      assertThat(bands.get(i).get("to").asDouble()).isEqualTo(faults.get(i).toNanos() / 1e9);
    }
    assertThat(bands.get(faults.size()).get("name").asText()).isEqualTo("final part");
    assertThat(bands).hasSize(faults.size() + 2);
  }

  @Test
  void runDataIsEscaped() throws IOException {
    FakeRun run =
        new FakeRun(11, 3, 20_000)
            .with(new FaultWindow(HOSTILE, HOSTILE, 1_000_000_000L, 2_000_000_000L))
            .with(
                Op.unanswered(
                    500,
                    HOSTILE,
                    new Request.Put(HOSTILE, HOSTILE, 0, false),
                    Result.FAIL,
                    HOSTILE,
                    1,
                    2));
    run.store(directory);
    Files.writeString(directory.resolve("repro.sh"), HOSTILE);
    Files.writeString(directory.resolve("cluster").resolve("a&b#'1.log"), "ERROR " + HOSTILE);
    Files.writeString(directory.resolve("plan.json"), "{\"<i>\": [{\"</td>\": \"<script>\"}]}");
    Report.write(directory);
    for (String file : List.of(Report.REPORT, Report.TIMELINE)) {
      Document page = read(file);
      assertThat(page.select("b[a], td i:not([class]), th i")).isEmpty();
      assertThat(page.select("script").eachAttr("type")).containsOnly("application/json");
      assertThat(page.select("script:not([type])")).hasSize(1);
      assertThat(page.text()).contains("<script>alert('x')</script><b a=\"&");
      assertThat(Files.readString(directory.resolve(file)))
          .doesNotContain("<script>alert", "\u0000");
    }
    String log = read(Report.REPORT).select("a[href*=cluster]").attr("href");
    assertThat(directory.resolve(URI.create(log).getPath())).exists();
  }

  @Test
  void pagesFetchNothingAndEveryLinkLeadsSomewhere() throws IOException {
    new FakeRun(13, 9, 40_000).withEarlyEnd(5, 3_000).withTwoLeaders(9_000).store(directory);
    Report.write(directory);
    for (String file : List.of(Report.REPORT, Report.TIMELINE)) {
      Document page = read(file);
      assertThat(page.select("[src], link")).isEmpty();
      assertThat(page.select("style").html()).doesNotContain("url(", "@import");
      for (String address : page.select("a").eachAttr("href")) {
        String[] parts = address.split("#", 2);
        String target = parts[0].isEmpty() ? file : parts[0];
        assertThat(directory.resolve(target)).exists();
        if (parts.length == 2 && !parts[1].matches("[\\d.]+-[\\d.]+")) {
          assertThat(read(target).getElementById(parts[1])).as(address).isNotNull();
        }
      }
    }
  }

  @Test
  void theReportHasPlanLogsAndTheCommandThatRepeatsTheRun() throws IOException {
    Document page = write(new FakeRun(14, 3, 20_000), Report.REPORT);
    assertThat(page.select("pre").text()).isEqualTo("./jepsen replay plan.json");
    assertThat(page.text())
        .contains("lease-renew", "KILL_LEADER", "quietMillis", "5 s", "the disk is <full>");
  }

  @Test
  void aRunThatWasKilledIsShownWithoutAVerdict() throws IOException {
    new FakeRun(15, 3, 20_000).storeTrace(directory);
    Path trace = directory.resolve("history.jsonl");
    Files.writeString(trace, "{\"is\":\"op\",\"pro", StandardOpenOption.APPEND);
    Report.write(directory);
    assertThat(read(Report.REPORT).text()).contains("Not judged", "There is no plan.json");
  }

  @Test
  void aRunInWhichNothingWasRecordedHasPages() throws IOException {
    Files.createFile(directory.resolve("history.jsonl"));
    Report.write(directory);
    assertThat(read(Report.REPORT).text())
        .contains("No operation was recorded", "Nothing was broken");
    assertThat(read(Report.TIMELINE).select("#timeline")).hasSize(1);
  }

  @Test
  void missedMinimumsAreReported() throws IOException {
    FakeRun run = new FakeRun(16, 3, 20_000);
    run.store(directory);
    Verdicts judged = run.verdicts();
    Verdicts lacking = new Verdicts(judged.each(), judged.counters(), List.of("fault kill: 0"));
    Files.writeString(directory.resolve("verdict.json"), Json.write(lacking));
    Report.write(directory);
    assertThat(read(Report.REPORT).text()).contains("Not enough happened: fault kill: 0.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"plan.json", "verdict.json"})
  void aDamagedFileIsRefusedByName(String file) throws IOException {
    new FakeRun(17, 3, 20_000).store(directory);
    Files.writeString(directory.resolve(file), "{\"seed\": ");
    assertThatThrownBy(() -> Report.write(directory))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file);
  }

  @Test
  void pagesAreWrittenAgainOverOldOnes() throws IOException {
    Files.writeString(directory.resolve(Report.REPORT), "old");
    write(new FakeRun(18, 3, 20_000), Report.REPORT);
    assertThat(directory.resolve(Report.REPORT)).content().startsWith("<!DOCTYPE html>");
    assertThat(directory).isDirectoryNotContaining("glob:**.unfinished");
  }

  private Document write(FakeRun run, String file) throws IOException {
    run.store(directory);
    Report.write(directory);
    return read(file);
  }

  private Document read(String file) throws IOException {
    return Jsoup.parse(directory.resolve(file).toFile());
  }

  private static List<JsonNode> bars(Element figure) throws IOException {
    List<JsonNode> bars = new ArrayList<>();
    json(figure.child(0)).at("/plots/0/bars").forEach(bars::add);
    return bars;
  }

  private static JsonNode json(Element script) throws IOException {
    return Json.read(script.data(), JsonNode.class);
  }
}

package io.leasehold.jepsen.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.HostPrograms;
import io.leasehold.jepsen.trace.Json;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the report pages by opening their files in Chromium. Skipped if it is not installed. */
@Tag("tools")
class BrowserIT {
  @TempDir Path directory;

  @Test
  void everyPlotIsDrawnAndTheUrlFragmentSelectsATimeRange() throws Exception {
    new FakeRun(1, 60, 30_000).withEarlyEnd(77, 6_000).store(directory);
    Report.write(directory);
    for (String page : List.of(Report.REPORT, Report.TIMELINE + "#6-9")) {
      Document drawn = open(page);
      assertThat(drawn.select("figure")).isNotEmpty();
      for (Element figure : drawn.select("figure")) {
        JsonNode plots = Json.read(figure.select("script").html(), JsonNode.class).get("plots");
        assertThat(figure.select(".uplot canvas")).as(page).hasSize(plots.size());
      }
      if (page.contains("#")) {
        double width = pixels(drawn, "#whole .u-over");
        assertThat(pixels(drawn, "#whole .u-select") / width).isBetween(0.09, 0.11);
      }
    }
  }

  private static double pixels(Document page, String element) {
    String style = page.select(element).attr("style");
    return Double.parseDouble(style.replaceFirst(".*width: ([\\d.]+)px.*", "$1"));
  }

  /** Returns the page as it is when its scripts have run. */
  private Document open(String page) throws Exception {
    List<String> command = new ArrayList<>(List.of("chromium", "--headless", "--disable-gpu"));
    command.addAll(List.of("--disable-quic", "--no-first-run", "--disable-background-networking"));
    command.addAll(List.of("--disable-component-update", "--disable-sync", "--dump-dom"));
    command.add("--user-data-dir=" + Files.createTempDirectory(directory, "browser"));
    command.add("--enable-logging=stderr");
    if (System.getProperty("user.name").equals("root")) {
      // It does not start as root otherwise.
      command.add("--no-sandbox");
    }
    command.add(directory.toUri() + page);

    File log = directory.resolve("browser.log").toFile();
    assumeTrue(HostPrograms.works(command.get(0), "--version"), "Chromium is not installed");
    ChildProcess browser =
        ChildProcess.start(
            new ProcessBuilder(command).redirectError(log),
            Files.createTempFile(directory, "printed", ".html"));
    browser.awaitExit(Duration.ofSeconds(60));
    assertThat(log).content().doesNotContain("Uncaught");
    return Jsoup.parse(browser.output());
  }
}

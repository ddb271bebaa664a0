package io.leasehold.jepsen.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.leasehold.jepsen.history.Json;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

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
    File printed = directory.resolve("printed.html").toFile();
    File log = directory.resolve("browser.log").toFile();
    Process browser = start(new ProcessBuilder(command).redirectOutput(printed).redirectError(log));
    try {
      assertThat(browser.waitFor(60, TimeUnit.SECONDS)).as("the browser ends").isTrue();
    } finally {
      browser.destroyForcibly();
    }
    assertThat(log).content().doesNotContain("Uncaught");
    return Jsoup.parse(printed);
  }

  private static Process start(ProcessBuilder browser) {
    try {
      return browser.start();
    } catch (IOException e) {
      throw new TestAbortedException("Skipped: Chromium is not installed", e);
    }
  }
}

package io.leasehold.jepsen.report;

import freemarker.ext.beans.BeansWrapper;
import freemarker.template.Configuration;
import freemarker.template.TemplateException;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Writes the pages of a stored run from the templates beside this class. */
public final class Report {
  /** Verdict, plots, plan and counters. */
  public static final String REPORT = "report.html";

  /** Every client's operations over time. */
  public static final String TIMELINE = "timeline.html";

  private static final String TEMPLATES = "io/leasehold/jepsen/report/";
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}&&[^\n\t]]");

  private Report() {}

  /**
   * Writes both pages into the run's directory, overwriting existing ones.
   *
   * @throws IOException if the trace is missing, a file is damaged, or a page cannot be written
   */
  public static void write(Path runDirectory) throws IOException {
    StoredRun run = StoredRun.read(runDirectory);
    Configuration templates = templates();
    Object statics = ((BeansWrapper) templates.getObjectWrapper()).getStaticModels();
    Map<String, Object> model = Map.of("run", run, "plots", new Plots(run), "statics", statics);
    for (String page : List.of(TIMELINE, REPORT)) {
      StringWriter text = new StringWriter();
      try {
        templates.getTemplate(TEMPLATES + page.replace(".html", ".ftlh")).process(model, text);
      } catch (TemplateException e) {
        throw new IllegalStateException(e);
      }
      replace(runDirectory.resolve(page), text.toString());
    }
  }

  private static Configuration templates() {
    Configuration templates = new Configuration(Configuration.VERSION_2_3_34);
    templates.setClassForTemplateLoading(Report.class, "/");
    templates.setDefaultEncoding(StandardCharsets.UTF_8.name());
    templates.setLocale(Locale.ROOT);
    templates.setLogTemplateExceptions(false);
    return templates;
  }

  /** Replaces a page atomically, so that no reader sees half of it. */
  private static void replace(Path page, String text) throws IOException {
    // These characters are invalid in a document, but a killed member may have written them.
    String visible = CONTROL.matcher(text).replaceAll("\ufffd").strip();
    Path unfinished = page.resolveSibling(page.getFileName() + ".unfinished");
    Files.write(unfinished, visible.getBytes(StandardCharsets.UTF_8));
    Files.move(
        unfinished, page, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}

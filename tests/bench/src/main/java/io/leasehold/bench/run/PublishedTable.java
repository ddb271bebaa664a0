package io.leasehold.bench.run;

import io.leasehold.bench.cluster.BenchException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes one table of performance.md. All its rows use the same kind of disk.
 *
 * @param name selects the table on the command line, and names its markers in the page
 */
record PublishedTable(String name, List<TableColumn> columns, List<TableSection> sections) {
  /** Throws if the page has no place for this table, or this machine cannot measure it. */
  void check(String page) {
    locate(page);
    sections.forEach(section -> section.runOptions().disks().check());
    columns.forEach(TableColumn::check);
  }

  /** Returns the page with new text between this table's markers. */
  String replaceIn(String page, String text) {
    Matcher old = locate(page);
    return page.substring(0, old.start(1)) + "\n\n" + text + "\n" + page.substring(old.end(1));
  }

  private Matcher locate(String page) {
    String start = "<!-- figures: " + name + " -->";
    String end = "<!-- /figures: " + name + " -->";
    Matcher table =
        Pattern.compile(Pattern.quote(start) + "(?s)(.*?)" + Pattern.quote(end)).matcher(page);
    if (!table.find()) {
      throw new BenchException("the page lacks the lines " + start + " and " + end);
    }
    return table;
  }
}

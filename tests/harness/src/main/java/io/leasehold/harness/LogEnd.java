package io.leasehold.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the tail of a member's log for display. */
public final class LogEnd {
  private static final int LINES_SHOWN = 25;

  private LogEnd() {}

  public static String of(Path log) {
    try {
      List<String> lines =
          Files.exists(log) ? Files.readAllLines(log) : List.of("(it wrote nothing)");
      return log.getFileName()
          + " ends:\n  "
          + String.join(
              "\n  ", lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size()));
    } catch (IOException e) {
      return log + " cannot be read: " + e.getMessage();
    }
  }
}

package io.leasehold.deploy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs programs to completion, and records their output with timestamps. */
final class Shell {
  /** A line that a program printed, and when by this JVM's clock. */
  record Line(long nanos, String text) {}

  /** What became of a program. */
  record Result(int code, List<Line> lines) {
    String text() {
      return String.join("\n", lines.stream().map(Line::text).toList());
    }

    /** Returns when the first line with the text was printed. */
    long nanosOf(String text) {
      return lines.stream()
          .filter(line -> line.text().contains(text))
          .findFirst()
          .orElseThrow(() -> new AssertionError("no \"" + text + "\" in:\n" + text()))
          .nanos();
    }
  }

  private Shell() {}

  /** Runs a program that has to end well. */
  static Result run(String... command) {
    return run(Path.of("/"), Map.of(), List.of(command));
  }

  static Result run(Path directory, Map<String, String> environment, List<String> command) {
    Result result = tryToRun(directory, environment, command);
    if (result.code() != 0) {
      throw new AssertionError(
          String.join(" ", command) + " ended with " + result.code() + ":\n" + result.text());
    }
    return result;
  }

  static Result tryToRun(Path directory, Map<String, String> environment, List<String> command) {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().putAll(environment);
    List<Line> lines = new ArrayList<>();
    try {
      Process process = builder.start();
      process.getOutputStream().close();
      try (BufferedReader reader =
          new BufferedReader(
              new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
        for (String line; (line = reader.readLine()) != null; ) {
          lines.add(new Line(System.nanoTime(), line));
        }
      }
      return new Result(process.waitFor(), lines);
    } catch (IOException e) {
      throw new AssertionError(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }
}

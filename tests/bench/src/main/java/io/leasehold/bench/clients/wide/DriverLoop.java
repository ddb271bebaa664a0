package io.leasehold.bench.clients.wide;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.bench.clients.wide.Cell.Operation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import org.jspecify.annotations.Nullable;

/** Answers the commands on standard input, as tests/bench/README.md describes them. */
final class DriverLoop {
  private final BufferedReader commands =
      new BufferedReader(new InputStreamReader(System.in, UTF_8));

  /** Prepares a cell, and returns its operation; null if the library lacks the feature. */
  interface Features {
    @Nullable Operation prepare(String feature, Cell cell) throws Exception;
  }

  /** Returns the exit code, at the end of the input. */
  int serve(Features features) throws IOException {
    int exitCode = 0;
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      String[] words = line.split(" ", -1);
      try {
        System.out.println(measure(features, words[0], new Cell(Integer.parseInt(words[1]))));
      } catch (Exception | NoSuchMethodError | NoClassDefFoundError e) {
        exitCode = 1;
        String problem = e.toString().replace('\n', ' ');
        System.out.println((e instanceof LinkageError ? "missing " : "failed ") + problem);
      }
    }
    return exitCode;
  }

  /** Returns the last answer. */
  private String measure(Features features, String feature, Cell cell) throws Exception {
    try {
      Operation operation = features.prepare(feature, cell);
      if (operation == null) {
        return "unsupported";
      }
      System.out.println("ready");
      String seconds;
      while ((seconds = commands.readLine()) != null && !seconds.isEmpty()) {
        long calls = repeat(operation, Double.parseDouble(seconds));
        System.out.println("ran " + calls + " " + cell.takeTotal());
      }
      return "closed";
    } finally {
      cell.close();
    }
  }

  private static long repeat(Operation operation, double seconds) throws Exception {
    long endNanos = System.nanoTime() + (long) (seconds * 1e9);
    long calls = 0;
    do {
      operation.run();
      calls++;
    } while (System.nanoTime() - endNanos < 0);
    return calls;
  }
}

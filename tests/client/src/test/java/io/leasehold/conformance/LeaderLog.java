package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Conditions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads the file in which the candidates of one election note the begin and the end of their work.
 */
final class LeaderLog {
  final Path file;
  private int seen;

  LeaderLog(Path file) throws IOException {
    this.file = Files.createFile(file);
  }

  private List<String> lines() throws IOException {
    return Files.readAllLines(file);
  }

  /** Waits until a client works in a term that has not been awaited yet. */
  void awaitWorkOf(Adapter client) {
    Conditions.await(
        "work of " + client + " in " + file,
        Adapter.SOON,
        () -> {
          List<String> lines = lines();
          boolean works =
              lines.size() > seen
                  && lines.get(lines.size() - 1).startsWith("begin " + client + " ");
          seen = works ? lines.size() : seen;
          return works;
        });
  }

  void assertNoOverlap() throws IOException {
    List<String> lines = lines();
    List<String> begins = lines.stream().filter(line -> line.startsWith("begin ")).toList();
    assertThat(lines)
        .isEqualTo(
            begins.stream()
                .flatMap(line -> Stream.of(line, line.replace("begin ", "end ")))
                .toList());
    assertThat(begins.stream().map(line -> Long.parseLong(line.split(" ", -1)[2])))
        .isSorted()
        .doesNotHaveDuplicates();
  }
}

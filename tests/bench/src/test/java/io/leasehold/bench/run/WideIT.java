package io.leasehold.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that each cell of {@code bench wide} runs on its small input, regardless of the values. */
@Tag("long")
final class WideIT {
  @Test
  @Timeout(600)
  void eachCellRuns() {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    BenchCommands commands = new BenchCommands(new PrintStream(printed, true, UTF_8), false);

    int exitCode = commands.parser().execute("wide", "--check", "--limit", "60");

    String text = printed.toString(UTF_8);
    assertThat(exitCode).as(text).isZero();
    // A driver that misspells a feature would only leave a dash in the table.
    assertThat(features(text, "java"))
        .hasSize(24)
        .isEqualTo(features(text, "asyncio"))
        .isEqualTo(features(text, "node"));
    assertThat(features(text, "threads")).hasSize(23).doesNotContain("lock-behind-gets");
    assertThat(features(text, "spring")).hasSize(4);
    assertThat(features(text, "curator")).hasSize(7);
    assertThat(features(text, "leasectl")).hasSize(16);
    assertThat(features(text, "gateway")).hasSize(8);
    assertThat(features(text, "console")).hasSize(4);
    assertThat(text).containsPattern("\\| get \\| 100 bytes \\| [\\d.]+ .s \\(1\\) \\|");
  }

  /** Returns the features for which an interface has printed a line. */
  private static List<String> features(String text, String client) {
    return text.lines()
        .map(line -> line.split(" +", -1))
        .filter(words -> words.length > 3 && words[1].equals(client) && !words[0].equals("|"))
        .map(words -> words[0])
        .toList();
  }
}

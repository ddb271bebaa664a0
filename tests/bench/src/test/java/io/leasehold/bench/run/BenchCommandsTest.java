package io.leasehold.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("tools")
final class BenchCommandsTest {
  @ParameterizedTest
  @CsvSource({
    "list, 0, grant-256",
    "measure, 2, no command measure",
    "run --fast, 1, ''",
    "compare --against leasehold, 1, ''"
  })
  void commandsPrintAndExit(String words, int exitCode, String text) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    BenchCommands commands = new BenchCommands(new PrintStream(printed, true, UTF_8), false);
    assertThat(commands.parser().execute(words.split(" ", -1))).isEqualTo(exitCode);
    assertThat(printed.toString(UTF_8)).contains(text);
  }
}

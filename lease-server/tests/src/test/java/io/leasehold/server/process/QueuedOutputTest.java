package io.leasehold.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class QueuedOutputTest {
  @Test
  void dropsAndCountsTheOldestWholeLines() {
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    QueuedOutput output = new QueuedOutput(read, 20);
    PrintStream printed = new PrintStream(output, false, UTF_8);
    for (int i = 0; i < 10; i++) {
      printed.print("line ");
      printed.print(i + "\n");
    }
    printed.print("end");
    CompletableFuture<Void> drained = output.drained();
    assertThat(drained).isNotDone();

    output.start("test-output");
    drained.join();
    assertThat(read.toString(UTF_8)).isEqualTo("line 8\nline 9\nend");
    assertThat(output.droppedLines()).isEqualTo(8);
  }
}

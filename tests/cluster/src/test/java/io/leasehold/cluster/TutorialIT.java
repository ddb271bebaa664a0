package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Distribution;
import io.leasehold.sockets.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types the tutorial's commands into a shell, with other ports and another directory. */
@Tag("tools")
final class TutorialIT {
  private static final String END = "end of output";

  @Test
  void commandsPrintWhatThePageShows(@TempDir Path home) throws Exception {
    var examples = PageExample.read(Distribution.ROOT.resolve("docs/start/tutorial.md"), "");
    assertThat(examples).hasSizeGreaterThan(10);
    int port = FreePorts.run(30);
    StringBuilder typed = new StringBuilder("cd \"$WORK\"\n./leasectl --prepare\n");
    for (PageExample example : examples) {
      typed.append(example.command()).append("\necho ").append(END).append('\n');
    }
    String script =
        typed
            .toString()
            .replace("leasehold up", "leasehold up --no-build --base-port " + port)
            .replaceAll("\\./leasehold .*", "$0 --data-dir data")
            .replace(":2379", ":" + port)
            .replace(":22379", ":" + (port + 10))
            .replace(":32379", ":" + (port + 20));
    for (String program : List.of("leasehold", "leasectl")) {
      Files.createSymbolicLink(home.resolve(program), Distribution.ROOT.resolve(program));
    }
    String[] outputs;
    // bash reads a pipe line by line, so the shell under the lock continues with the next line.
    try (ChildProcess bash = ChildProcess.start(Map.of("WORK", "" + home), List.of("bash"))) {
      bash.type(script);
      bash.endInput();
      bash.awaitExit(Duration.ofMinutes(5));
      outputs = bash.output().split(END, -1);
    } finally {
      ChildProcess.start(
              Map.of(), List.of(home + "/leasehold", "down", "--data-dir", home + "/data"))
          .finish();
    }
    assertThat(outputs).as(String.join("\n", outputs)).hasSize(examples.size() + 1);
    for (int i = 0; i < examples.size(); i++) {
      String shown = Pattern.quote(plain(examples.get(i).output())).replace("...", "\\E.*\\Q");
      assertThat(plain(outputs[i])).as(examples.get(i).command()).matches(shown);
    }
  }

  /** Returns a text on one line, and without its numbers and IDs. */
  private static String plain(String output) {
    return output.strip().replaceAll("\\s+", " ").replaceAll("[0-9a-f]*[0-9][0-9a-f]*", "0");
  }
}

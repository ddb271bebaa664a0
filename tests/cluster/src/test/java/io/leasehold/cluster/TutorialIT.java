package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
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
    for (String program : List.of("leasehold", "leasectl")) {
      Files.createSymbolicLink(home.resolve(program), Distribution.ROOT.resolve(program));
    }
    var variables = Map.of("WORK", home.toString(), "EXAMPLES", Guides.EXAMPLES.toString());
    try (ChildProcess bash = ChildProcess.start(variables, List.of("bash"))) {
      // The page leaves out the clients' warnings and the shell's notices.
      bash.type("cd \"$WORK\"\nexec 2>errors\n./leasectl --prepare\n");
      for (PageExample example : examples) {
        int begin = bash.output().length();
        bash.type(adapt(example.command(), port) + "\necho " + END + "\n");
        Conditions.await(
            example.command(), Duration.ofMinutes(3), () -> bash.output().indexOf(END, begin) >= 0);
        // A program in the background prints after its command has returned.
        String shown =
            Pattern.quote(plain(example.output())).replaceAll(" ?\\.{3} ?", "\\\\E.*\\\\Q");
        boolean matches =
            Conditions.until(
                Duration.ofSeconds(40),
                () -> plain(bash.output().substring(begin).replace(END, "")).matches(shown));
        assertThat(matches)
            .as(
                "%s%nbut: %s%s",
                example, bash.output().substring(begin), Files.readString(home.resolve("errors")))
            .isTrue();
      }
    } finally {
      ChildProcess.start(
              Map.of(), List.of(home + "/leasehold", "down", "--data-dir", home + "/data"))
          .finish();
    }
  }

  private static String adapt(String command, int port) {
    return command
        .replace("leasehold up", "leasehold up --no-build --base-port " + port)
        .replaceAll("\\./leasehold .*", "$0 --data-dir data")
        .replace("./clients/examples", "\"$EXAMPLES\"")
        .replaceAll(":2379\\b", ":" + port)
        .replace(":22379", ":" + (port + 10))
        .replace(":32379", ":" + (port + 20));
  }

  /** Returns a text on one line, and without its numbers and IDs. */
  private static String plain(String output) {
    return output.strip().replaceAll("\\s+", " ").replaceAll("[0-9a-f]*[0-9][0-9a-f]*", "0");
  }
}

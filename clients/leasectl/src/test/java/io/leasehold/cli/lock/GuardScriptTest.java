package io.leasehold.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a command's guard script in isolation, with an uptime that the test controls. */
@Timeout(60)
final class GuardScriptTest {
  /** What a shell reports of a process that TERM ended. */
  private static final int TERMINATED = 143;

  @TempDir Path home;

  private static String script() throws Exception {
    return Guard.script("processes.sh") + Guard.script("guard.sh");
  }

  private void say(Path uptime, long seconds) throws IOException {
    Path whole = Files.writeString(home.resolve("next"), seconds + ".08 5.00\n");
    Files.move(whole, uptime, StandardCopyOption.ATOMIC_MOVE);
  }

  /** It has an hour left, and the machine is suspended for longer. */
  @Test
  void timeForWhichTheMachineWasSuspendedCounts() throws Exception {
    Path uptime = home.resolve("uptime");
    say(uptime, 100);
    Path own = Files.createDirectory(home.resolve("guard"));
    Process command = new ProcessBuilder("sleep", "7200").start();
    Process guard =
        new ProcessBuilder(
                "sh", "-c", script(), "leasectl-guard", own.toString(), "MARKER", uptime.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (BufferedReader said = guard.inputReader(StandardCharsets.US_ASCII);
        Writer told = guard.outputWriter(StandardCharsets.US_ASCII)) {
      assertThat(said.readLine()).isEqualTo("ready");
      told.write(command.pid() + "\n3600.000 10.000\n");
      told.flush();

      // Again and again: it is not known when the guard looks for the first time.
      for (long seconds = 4000; !command.waitFor(100, TimeUnit.MILLISECONDS); seconds += 4000) {
        say(uptime, seconds);
      }
      assertThat(command.exitValue()).isEqualTo(TERMINATED);
      told.write("done\n");
      told.flush();
      assertThat(guard.waitFor()).isZero();
    } finally {
      command.destroyForcibly();
      guard.destroyForcibly();
    }
  }
}

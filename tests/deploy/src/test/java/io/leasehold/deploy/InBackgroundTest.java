package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the script that makes CDS or AOT caches in the background, with a fake Java. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs GNU timeout and nice")
final class InBackgroundTest {
  private static final Duration WAIT_MAX = Duration.ofSeconds(50);

  /** Stands for a training: it starts a further process, and records that and its priority. */
  private static final String TRAINING = "/bin/sleep 100 & echo $! $(nice) >>runs; wait";

  @TempDir Path directory;

  private Process member;

  @BeforeEach
  void startMember() throws IOException {
    member = new ProcessBuilder("sleep", "100").start();
    program("sleep", "exec /bin/sleep 0.01");
    // Stands for /proc/meminfo: other programs may have left too little memory for a training.
    program("cat", "echo 'MemAvailable: 8000000 kB'");
  }

  @AfterEach
  void stopMember() {
    member.destroy();
    awaitUnlocked();
  }

  @Test
  void oneTrainingRunsAtTheLowestPriorityAndEndsWithTheMember() throws IOException {
    Files.createSymbolicLink(directory.resolve("background"), Path.of("999999999"));
    start("Memory Limit: Unlimited");
    Path runs = directory.resolve("runs");
    Conditions.await("a training", WAIT_MAX, () -> Files.exists(runs) && Files.size(runs) > 0);
    start("Memory Limit: Unlimited");
    String[] run = Files.readString(runs).strip().split(" ", -1);
    assertThat(run[1]).isEqualTo("19");
    ProcessHandle child = ProcessHandle.of(Long.parseLong(run[0])).orElseThrow();

    stopMember();
    // A zombie has no command.
    Conditions.await("the training ends", WAIT_MAX, () -> child.info().command().isEmpty());
    assertThat(Files.readAllLines(runs)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Memory Limit: 256.00M", "Memory Limit: 2.00G", "CPU Quota: 50000us"})
  void nothingRunsUnderALimitThatItWouldShareWithTheMember(String limit) throws IOException {
    start(limit);
    Conditions.await("a check", WAIT_MAX, () -> Files.exists(directory.resolve("checked")));
    awaitUnlocked();
    assertThat(directory.resolve("runs")).doesNotExist();
  }

  private void start(String limit) throws IOException {
    Path java = program("java", "touch checked; echo '    " + limit + "' >&2");
    String script = SourceTree.path("deploy/scripts/in-background").toString();
    HostPrograms.run(
        directory,
        Map.of("PATH", directory + ":" + System.getenv("PATH")),
        List.of("sh", script, "" + java, "" + directory, "" + member.pid(), "sh", "-c", TRAINING));
  }

  private Path program(String name, String line) throws IOException {
    Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + line + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file;
  }

  private void awaitUnlocked() {
    Path lock = directory.resolve("background");
    Conditions.await("no lock", WAIT_MAX, () -> !Files.exists(lock, LinkOption.NOFOLLOW_LINKS));
  }
}

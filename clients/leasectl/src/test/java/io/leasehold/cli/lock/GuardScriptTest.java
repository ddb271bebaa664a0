package io.leasehold.cli.lock;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a command's guard script in isolation, with an uptime that the test controls. */
@Timeout(60)
final class GuardScriptTest {
  private static final int TERMINATED = 143;
  private static final int KILLED = 137;

  /** Sent at an uptime of 100 s: TERM is due at 3,700 s, and KILL at 7,300 s. */
  private static final String DEADLINE = "3600.000 3600.000 10000";

  /** Makes each scan hang once the file "busy" exists. */
  private static final String SLOW_SCANS =
      "sed() { while [ -e busy ]; do : >hanging; sleep 1; done; command sed \"$@\"; }\n";

  @TempDir Path home;
  private final List<ProcessHandle> started = new ArrayList<>();

  private List<String> asUser = List.of();

  @AfterEach
  void stop() {
    for (ProcessHandle process : started) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private Process start(String... words) throws IOException {
    Process process =
        new ProcessBuilder(Stream.concat(asUser.stream(), Stream.of(words)).toList())
            .directory(home.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    started.add(process.toHandle());
    return process;
  }

  /** Returns once the guard has the deadline, and has seen the command's processes. */
  private Process guard(Process command, String marker) throws IOException, InterruptedException {
    return guard(command, marker, script());
  }

  private static String script() throws IOException {
    return SLOW_SCANS + Guard.script("processes.sh") + Guard.script("guard.sh");
  }

  private Process guard(Process command, String marker, String script)
      throws IOException, InterruptedException {
    assertThat(start("mkdir", "guard").waitFor()).isZero();
    Process guard = start("sh", "-c", script, "leasectl-guard", "guard", marker, "uptime");
    assertThat(nextLine(guard)).isEqualTo("ready");
    tell(guard, command.pid() + "\n" + DEADLINE + "\nlist");
    assertThat(nextLine(guard)).isNotNull();
    return guard;
  }

  private static void tell(Process process, String line) throws IOException {
    process.outputWriter(US_ASCII).append(line).append('\n').flush();
  }

  private static String nextLine(Process process) throws IOException {
    return process.inputReader(US_ASCII).readLine();
  }

  /** Returns the process whose ID the command prints next. */
  private ProcessHandle nextProcess(Process command) throws IOException {
    ProcessHandle process = ProcessHandle.of(Long.parseLong(nextLine(command))).orElseThrow();
    started.add(process);
    return process;
  }

  private void setUptime(long seconds) throws IOException {
    Path whole = Files.writeString(home.resolve("next"), seconds + ".08 5.00\n");
    Files.move(whole, home.resolve("uptime"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns the file with the result of the last scan that has finished. */
  private Path hangScansAfterTerm() throws IOException, InterruptedException {
    Path latest = home.resolve("guard/scans/latest");
    setUptime(3700);
    await(() -> Files.exists(latest));
    Files.createFile(home.resolve("busy"));
    await(() -> Files.exists(home.resolve("hanging")));
    return latest;
  }

  @Test
  void timeForWhichTheMachineWasSuspendedCounts() throws Exception {
    setUptime(100);
    Process command = start("sleep", "7200");
    Process guard = guard(command, "MARKER");
    assertThat(command.isAlive()).isTrue();

    setUptime(4000);

    assertThat(command.waitFor()).isEqualTo(TERMINATED);
    tell(guard, "done");
    assertThat(guard.waitFor()).isZero();
  }

  @Test
  void deadlineThatIsReadLateIsNotPostponed() throws Exception {
    setUptime(7300);
    Process command = start("sh", "-c", "trap '' TERM; echo ready; exec sleep 7200");
    assertThat(nextLine(command)).isEqualTo("ready");

    Process guard = guard(command, "MARKER");

    assertThat(command.waitFor()).isEqualTo(KILLED);
    tell(guard, "done");
    assertThat(guard.waitFor()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"MARKER", ""})
  @EnabledOnOs(value = OS.LINUX, disabledReason = "the guard tracks processes through /proc")
  void killDoesNotWaitForAScan(String marker) throws Exception {
    String script =
        """
        trap '' TERM
        (MARKER=1 sleep 7200 & echo $!)
        read -r _
        env -i timeout 7200 sh -c 'echo $$; exec sleep 7200' &
        read -r _
        setsid sh -c 'echo $$; exec sleep 7200'
        exit
        """;
    setUptime(100);
    Process command = start("setsid", "sh", "-c", script);
    ProcessHandle orphan = nextProcess(command);
    guard(command, marker);
    hangScansAfterTerm();
    tell(command, "");
    ProcessHandle unseen = nextProcess(command);
    tell(command, "");
    ProcessHandle daemon = nextProcess(command);

    setUptime(7300);

    assertThat(command.waitFor()).isEqualTo(KILLED);
    await(() -> !isAlive(orphan) && !isAlive(unseen));
    assertSpared(daemon);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "the guard tracks processes through /proc")
  void killSparesAProcessThatHasBecomeADaemonSinceTheScan() throws Exception {
    String script =
        """
        trap '' TERM
        sh -c 'echo $$; read -r _; exec setsid sh -c "echo detached; exec sleep 7200"'
        exit
        """;
    setUptime(100);
    Process command = start("setsid", "sh", "-c", script);
    ProcessHandle daemon = nextProcess(command);
    guard(command, "MARKER");
    hangScansAfterTerm();
    tell(command, "");
    assertThat(nextLine(command)).isEqualTo("detached");

    setUptime(7300);

    assertThat(command.waitFor()).isEqualTo(KILLED);
    assertSpared(daemon);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "the guard tracks processes through /proc")
  void killSparesAProcessThatHasReusedAnIdSinceTheScan() throws Exception {
    setUptime(100);
    Process command = start("sh", "-c", "trap '' TERM; echo ready; exec sleep 7200");
    assertThat(nextLine(command)).isEqualTo("ready");
    guard(command, "MARKER");
    Path latest = hangScansAfterTerm();
    Process unrelated = start("sleep", "7200");
    // As if the scan had found a process with this ID and an earlier start time.
    Files.writeString(latest, unrelated.pid() + "_1 " + Files.readString(latest));

    setUptime(7300);

    assertThat(command.waitFor()).isEqualTo(KILLED);
    assertSpared(unrelated.toHandle());
  }

  @Test
  void deadlinesDoNotWaitForAScan() throws Exception {
    setUptime(100);
    Process guard = guard(start("sleep", "7200"), "MARKER");
    Files.createFile(home.resolve("busy"));

    tell(guard, DEADLINE + "\n" + DEADLINE);
    guard.getOutputStream().close();

    // The guard has read its input to the end.
    await(() -> Files.exists(home.resolve("guard/orphaned")));
  }

  @Test
  void aNewDeadlineLeavesNoOrphan() throws Exception {
    // Without an uptime, the timer sleeps in one piece.
    Process guard = guard(start("sleep", "7200"), "");
    Supplier<Optional<ProcessHandle>> sleep =
        () ->
            guard
                .descendants()
                .filter(one -> one.info().commandLine().orElse("").endsWith("sleep 3600.000"))
                .findAny();
    await(() -> sleep.get().isPresent());
    ProcessHandle first = sleep.get().orElseThrow();
    started.add(first);

    tell(guard, DEADLINE + "\nlist");

    assertThat(nextLine(guard)).isNotBlank();
    assertThat(first.isAlive()).as("alive, or a zombie").isFalse();
  }

  @ParameterizedTest
  @CsvSource({"MARKER, true", "'', true", "MARKER, false", "'', false"})
  @EnabledOnOs(value = OS.LINUX, disabledReason = "prlimit")
  void aGuardThatCannotForkKillsTheCommand(String marker, boolean isTimer) throws Exception {
    if (System.getProperty("user.name").equals("root")) {
      // The limit does not apply to root.
      asUser = List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");
      Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxrwxrwx"));
    }
    setUptime(100);
    String script = "echo ready; read -r _; (MARKER=1 sleep 7200 & echo $!); exec sleep 7200";
    Process command = start("setsid", "sh", "-c", script);
    // The guard reads the command's session only once, so setsid must have run.
    assertThat(nextLine(command)).isEqualTo("ready");
    Process guard = guard(command, marker);
    tell(command, "");
    ProcessHandle orphan = nextProcess(command);
    // Until its exec, the orphan is a copy of the shell and has no marker.
    await(() -> orphan.info().commandLine().orElse("").matches("\\S*sleep 7200"));

    for (ProcessHandle shell : isTimer ? guard.children().toList() : List.of(guard.toHandle())) {
      start("prlimit", "--nproc=0", "--pid=" + shell.pid()).waitFor();
    }
    if (!isTimer) {
      tell(guard, DEADLINE);
    }

    // bash retries a fork for 15 s.
    assertThat(command.onExit()).succeedsWithin(Duration.ofSeconds(20));
    await(() -> !isAlive(orphan));
  }

  @Test
  void withoutProcAReusedIdDoesNotBelongToTheCommand() throws Exception {
    setUptime(100);
    Process command = start("sleep", "7200");
    Files.writeString(home.resolve("start"), "Fri Jan  1 10:00:00 2027\n");
    String ps =
        "ps() { printf '%d 1 1 0 '; case $* in *lstart*) cat start ;; *) echo ;; esac; }\n"
            .formatted(command.pid());
    Process guard = guard(command, "MARKER", ps + script().replace("/proc/", "/no-proc/"));
    tell(guard, "list");
    assertThat(nextLine(guard)).isEqualTo(" " + command.pid());

    Files.writeString(home.resolve("start"), "Fri Jan  1 10:00:07 2027\n");
    tell(guard, "list");
    assertThat(nextLine(guard)).isEmpty();
  }

  /** Fails by the test's timeout. */
  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  /** The guard stops all its targets before it kills one, and a stopped process is not asleep. */
  private static void assertSpared(ProcessHandle sleeper) throws IOException, InterruptedException {
    Path stat = Path.of("/proc/" + sleeper.pid() + "/stat");
    while (!Files.readString(stat).contains("(sleep) S ")) {
      assertThat(isAlive(sleeper)).as("the process is alive").isTrue();
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  /** A zombie has no program. */
  private static boolean isAlive(ProcessHandle process) {
    return Files.exists(Path.of("/proc/" + process.pid() + "/exe"));
  }
}

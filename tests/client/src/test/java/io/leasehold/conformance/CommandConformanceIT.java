package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code leasectl lock} with a command, through its script, and with each common shell as sh.
 */
@Timeout(180)
@Tag("tools")
class CommandConformanceIT {
  static final String LEASECTL = Distribution.ROOT.resolve("leasectl").toString();
  private static final Path TREE =
      Distribution.ROOT.resolve("tests/client/src/test/resources/commands/tree.sh");

  @AutoClose private static LoopbackCluster cluster;
  @AutoClose private static LeaseClient rival;
  @AutoClose private static Route route;

  @TempDir Path home;

  private enum Stop {
    TERM,
    CONTROL_C,
    HAND_OVER,
    DEATH,
    CUT
  }

  @BeforeAll
  static void start(@TempDir Path directory, TestInfo suite) throws IOException {
    HostPrograms.run(LEASECTL, "--prepare");
    cluster = LoopbackCluster.start(directory, "256m", 1);
    // Nothing listens at the advertised address, so a holder that is cut off finds no other way.
    String nowhere = "http://127.0.0.1:" + FreePorts.run(1);
    cluster.member(0).kill();
    cluster.member(0).set("--advertise-client-urls", nowhere);
    cluster.member(0).start();
    Conditions.await(
        "the address is advertised",
        Duration.ofMinutes(1),
        () ->
            HostPrograms.attempt(
                    "", LEASECTL, "--endpoints=" + cluster.endpoints(), "member", "list")
                .output()
                .contains(nowhere));
    rival = LeaseClient.connect(cluster.endpoints());
    cluster.awaitReady();
    route = new Route(suite, cluster, directory);
  }

  /** Starts a command as cron does: without a locale. */
  private ChildProcess start(String shell, Path directory, String endpoints, String... command)
      throws IOException {
    Path program = Path.of("/bin", shell);
    for (String name :
        shell.equals("busybox") ? List.of("sh", "env", "grep", "base64", "sleep") : List.of("sh")) {
      Files.createSymbolicLink(directory.resolve(name), program);
    }
    ProcessBuilder builder =
        new ProcessBuilder(
            "env",
            "-i",
            "--default-signal",
            "PATH=" + directory + ":/usr/bin:/bin",
            "LEASECTL=" + LEASECTL,
            "LEASECTL_ENDPOINTS=" + endpoints);
    builder.command().addAll(List.of(command));
    return ChildProcess.start(builder.directory(directory.toFile()), directory.resolve("output"));
  }

  private static void assumeInstalled(String shell) {
    assumeTrue(Files.exists(Path.of("/bin", shell)), shell + " is not installed");
  }

  @ParameterizedTest
  @CsvSource({
    "dash,false",
    "dash,true",
    "bash,false",
    "bash,true",
    "busybox,false",
    "busybox,true"
  })
  void allThatTheCommandStartedEndsBeforeTheLockPassesOn(String shell, boolean hasTerminal) {
    assumeInstalled(shell);
    Parallel.each(
        Stream.of(Stop.values()).filter(stop -> hasTerminal || stop != Stop.CONTROL_C).toList(),
        stop -> stop(shell, hasTerminal, stop));
  }

  private void stop(String shell, boolean hasTerminal, Stop stop) throws Exception {
    String lock = shell + hasTerminal + stop;
    Path directory = Files.createDirectory(home.resolve(lock));
    boolean isInTime = stop != Stop.DEATH && stop != Stop.CUT;
    String line =
        "trap : INT; sh $LEASECTL lock %s --ttl 6 -- sh %s %d; sleep 60"
            .formatted(lock, TREE, isInTime ? 1 : 60);
    String[] command =
        hasTerminal
            ? new String[] {"script", "-qc", line, "/dev/null"}
            : new String[] {"sh", "-c", line};
    try (Network network = route.network();
        ChildProcess caller = start(shell, directory, network.endpoints(), command)) {
      Path pids = directory.resolve("pids");
      assertThat(
              Conditions.until(
                  Adapter.SOON, () -> Files.exists(pids) && Files.readAllLines(pids).size() == 4))
          .as(caller::output)
          .isTrue();
      switch (stop) {
        case TERM -> process(directory, "leasectl").destroy();
        case DEATH -> process(directory, "leasectl").destroyForcibly();
        case CONTROL_C -> caller.type("\3");
        case HAND_OVER -> assertThat(rival.handOver(lock).request().isTold()).isTrue();
        case CUT -> network.setDown(true);
      }
      assertThat(rival.tryHold(lock, Adapter.SOON, Duration.ofMinutes(1)))
          .as(caller::output)
          .isPresent();
      assertThat(Files.readAllLines(pids)).noneMatch(CommandConformanceIT::isAlive);
      if (isInTime) {
        assertThat(Files.readAllLines(directory.resolve("stopped")))
            .contains("orphan", "timeout", "su", "foreground");
      }
      ProcessHandle daemon = process(directory, "daemon");
      assertThat(isAlive(Long.toString(daemon.pid()))).isTrue();
      daemon.destroy();
    }
  }

  private static ProcessHandle process(Path directory, String file) throws IOException {
    return ProcessHandle.of(Long.parseLong(Files.readString(directory.resolve(file)).strip()))
        .orElseThrow();
  }

  /** A zombie has no program. */
  private static boolean isAlive(String pid) {
    return Files.exists(Path.of("/proc", pid, "exe"));
  }

  @Test
  void processThatIsStoppedActsOnTerm() throws IOException {
    String command =
        "trap 'echo cleaned up; exit' TERM; (until grep -q stopped /proc/$$/status; do :; done; kill $PPID) & kill -STOP $$";
    assertThat(
            start(
                    "dash",
                    home,
                    route.endpoints(),
                    LEASECTL,
                    "lock",
                    "stopped",
                    "--",
                    "sh",
                    "-c",
                    command)
                .finish()
                .output())
        .contains("cleaned up");
  }

  @ParameterizedTest
  @ValueSource(strings = {"TERM", "QUIT"})
  void commandThatIsKilledHasNotEndedByItself(String signal) throws IOException {
    start(
            "dash",
            home,
            route.endpoints(),
            LEASECTL,
            "lock",
            "killed",
            "--",
            "sh",
            "-c",
            "sleep 600 & echo $! >left; kill -" + signal + " $$")
        .finish();
    assertThat(isAlive(Files.readString(home.resolve("left")).strip())).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBackgroundJobKeepsTheLockAndDecidesTheRecord(boolean isSignalled) throws IOException {
    String lock = "background-" + isSignalled;
    HostPrograms.run("mkfifo", home.resolve("gate").toString());
    String command =
        "echo $PPID >leasectl; setsid sleep 60 >/dev/null 2>&1 & echo $! >daemon; cat gate & echo $! >job";
    ChildProcess caller =
        start(
            "dash",
            home,
            route.endpoints(),
            LEASECTL,
            "lock",
            lock,
            "--once=today",
            "--",
            "sh",
            "-c",
            command);
    caller.awaitOutput("Keeping the lock");
    ProcessHandle job = process(home, "job");
    assertThat(rival.holder(lock)).isPresent();
    assertThat(rival.keys().get(lock + ".once/runs")).contains("");
    if (isSignalled) {
      process(home, "leasectl").destroy();
    } else {
      Files.writeString(home.resolve("gate"), "finished");
    }
    assertThat(caller.awaitExit()).isEqualTo(isSignalled ? 143 : 0);
    assertThat(caller.output())
        .containsOnlyOnce("Keeping the lock")
        .contains(isSignalled ? "is not recorded" : "finished");
    assertThat(isAlive(Long.toString(job.pid()))).isFalse();
    assertThat(rival.keys().get(lock + ".once/runs/today").isPresent()).isEqualTo(!isSignalled);
    assertThat(process(home, "daemon").destroy()).isTrue();
  }

  @Test
  void theOptionsOfJavaAreForTheCommandAndARunCanBeKeptForATime() throws IOException {
    String line =
        "JAVA_TOOL_OPTIONS=-Xms512m JDK_JAVA_OPTIONS=-XX:+UseZGC $LEASECTL lock options --once now --keep 7d --"
            + " printenv JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS";
    assertThat(start("dash", home, route.endpoints(), "sh", "-c", line).finish().output())
        .isEqualTo("-Xms512m\n-XX:+UseZGC\n");
    long lease = rival.keys().get(Bytes.of("options.once/runs/now")).orElseThrow().leaseId();
    assertThat(rival.leases().timeToLive(lease, false).orElseThrow().grantedTtl()).hasDays(7);
  }

  @Test
  void aMemberTakesTheCollectorOfItsOptions() {
    String server = Distribution.ROOT.resolve("leasehold-server").toString();
    assertThat(
            HostPrograms.run(
                "env", "LEASEHOLD_JAVA_OPTS=-XX:+UseZGC -Xmx64m -Xlog:gc", server, "--version"))
        .contains("Using The Z Garbage Collector");
  }

  @Test
  void whatACommandLeavesBehindLivesOnIfTheLockIsToBeReleasedAtItsExit() throws IOException {
    String output =
        start(
                "dash",
                home,
                route.endpoints(),
                LEASECTL,
                "lock",
                "left",
                "--release-at-exit",
                "--",
                "sh",
                "-c",
                "sleep 60 & echo $! >left")
            .finish()
            .output();
    ProcessHandle left = process(home, "left");
    assertThat(output).isEmpty();
    assertThat(rival.holder("left")).isEmpty();
    assertThat(isAlive(Long.toString(left.pid()))).isTrue();
    left.destroy();
  }

  @ParameterizedTest
  @ValueSource(strings = {"dash", "bash", "busybox"})
  void bytesVariablesAndDescriptorsPassUnchanged(String shell) throws Exception {
    assumeInstalled(shell);
    Files.writeString(
        home.resolve("test"),
        """
        leasectl() { env a.b=ü root=$'\\xff' sh $LEASECTL "$@"; }
        leasectl lock zürich --wait 0 -- echo twice
        leasectl lock $'\\xfc' -- echo changed
        leasectl put Köln $'\\xc3\\xff'
        leasectl lock a -- printf '%s|' é $'\\xff\\\\1\\n' '' '$x' | od -An -tx1
        leasectl lock a -- cat <(echo piped) /dev/fd/5 5<<<five
        variables() { grep -avE '^(_|SHLVL|(LEASE|ETCD)_LOCK_.*)=' | sort; }
        diff -a <(env a.b=ü root=$'\\xff' env | variables) <(leasectl lock a -- env | variables)
        """);
    try (Hold taken = rival.tryHold("zürich", Duration.ZERO, Duration.ofMinutes(1)).orElseThrow()) {
      assertThat(start(shell, home, route.endpoints(), "bash", "test").finish().output())
          .isEqualTo(
              """
          Error: could not acquire lock zürich within 0
          Error: "\\xfc" is not UTF-8; only keys, values and commands may be any bytes
          OK
           c3 a9 7c ff 5c 31 0a 7c 7c 24 78 7c
          piped
          five
          """);
      assertThat(taken.isHeld()).isTrue();
    }
    assertThat(rival.keys().get(Bytes.of("Köln")).orElseThrow().value().toArray())
        .containsExactly(0xc3, 0xff);
  }

  @Test
  void onlyARunThatSucceedsUndisturbedIsRecorded() throws IOException {
    Files.writeString(
        home.resolve("test"),
        """
      once() { $LEASECTL lock nightly --once monday -- sh -c "$1"; echo "exit $?"; }
      once 'exit 3'
      once 'trap "exit 0" TERM; kill $PPID; sleep 60 & wait'
      once 'echo works on $LEASE_LOCK_RUN'
      once 'echo again'
      $LEASECTL lock nightly --once '' -- echo unnamed
      TZ=Pacific/Kiritimati $LEASECTL lock nightly --once-per day -- true
      $LEASECTL why nightly
      """);
    String output = start("dash", home, route.endpoints(), "sh", "test").finish().output();
    assertThat(output.replaceAll("process \\d+ on \\S+ at \\S+Z", "RUNNER"))
        .startsWith(
            """
      exit 3
      Note: run monday was told to stop, and is not recorded
      exit 0
      works on monday
      exit 0
      Skipped: run monday was done by RUNNER
      exit 0
      Error: invalid --once:""");
    assertThat(output.replaceAll("\\s+", " "))
        .containsPattern("The last run, [-0-9]{10}, was done by process");
  }
}

package io.leasehold.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.sockets.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands with shell scripts as members, and without requests to them. */
@Timeout(60)
final class CommandsTest {
  private final Properties settings = new Properties();
  private final Map<String, String> environment = new HashMap<>(System.getenv());
  private final List<String> steps = new ArrayList<>();
  private final int port = FreePorts.run(50);
  private String failingStep = "";
  private Path data;

  @BeforeEach
  void install(@TempDir Path home) throws IOException {
    data = home.resolve("a cluster");
    Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nenv; echo \"$@\"; while sleep 1; do :; done\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    settings.put("leasehold.member-jvm", "" + Files.writeString(home.resolve("jvm"), "echo -cp"));
    settings.putAll(Map.of("leasehold.jdk", "" + home, "leasehold.cwd", "" + home));
    settings.putAll(Map.of("leasehold.command", "./leasehold", "leasehold.data", "a cluster"));
  }

  @AfterEach
  void stopMembers() {
    ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      launch                   | 2 | unknown command launch. See ./leasehold help.
      up --nodes 4             | 2 | --nodes 4: choose 1, 3 or 5.
      up --nodes               | 2 | --nodes: has no value.
      up --fast                | 2 | up: unknown option --fast.
      up --base-port=x         | 2 | --base-port x: not a port number.
      up --base-port 99999     | 2 | --base-port 99999: choose one from 1024 to 65400.
      status --data-dir        | 2 | --data-dir: has no value.
      kill                     | 2 | kill: which member?
      restart leader           | 2 | restart: give the member's number.
      status --data-dir=x      | 1 | /x. Start one with ./leasehold up --data-dir=x.
      down --data-dir a:b      | 1 | a colon in the path is not supported
      up --data-dir jvm/x      | 1 | /jvm/x: Not a directory. Choose another directory
      up --nodes=1             | 1 | holds a cluster of 2.
      up --base-port 2000      | 1 | a cluster uses 0.
      stop 1                   | 1 | no member 1: this cluster has members 2, 3.
      pause n2                 | 1 | member n2 is not running.
      logs 3                   | 1 | member n3 has no log yet
      """)
  void mistakeGetsOneLineAndAnExitCode(String line, int exitCode, String text) throws IOException {
    write("cluster", "2 0 2 3");
    assertThat(run(exitCode, line)).startsWith("leasehold: ").contains(text).hasLineCount(1);
  }

  @Test
  void takenPortIsNamedWithItsProcess() throws IOException {
    try (ServerSocket taken = new ServerSocket(port + 10, 1, InetAddress.getLoopbackAddress())) {
      String by =
          Files.exists(Path.of("/proc/net")) ? " by pid " + ProcessHandle.current().pid() : "";
      assertThat(run(1, "up --base-port " + port))
          .contains(taken.getLocalPort() + " is taken" + by);
    }
  }

  @Test
  void reusedPidIsNotSignalled() throws IOException {
    write("cluster", "3 " + port);
    Process stranger = new ProcessBuilder("sleep", "100").start();
    write("n1.pid", "" + stranger.pid());
    assertThat(run(1, "kill 1")).contains("member n1 is not running");
    assertThat(run(0, "down")).contains("No member is running");
    assertThat(stranger.isAlive()).isTrue();
  }

  @Test
  void memberGetsItsFlagsAndVariablesAndIgnoresTheTerminal() throws IOException {
    environment.putAll(Map.of("ETCD_NAME", "x", "LEASEHOLD_REPLACE_MEMBER", "true"));
    environment.put("LEASEHOLD_JAVA_OPTS", " -Xmx1g  -ea");
    run(0, "up --nodes 1 --base-port " + port + " -- --data-dir=verbatim");
    await(() -> run(0, "logs 1").contains("verbatim"));
    assertThat(run(0, "logs 1"))
        .contains(
            "-Xmx512m -cp -Xmx1g -ea io.leasehold.server.Main --name n1", "_JAVA_SR_SIGNUM=16")
        .doesNotContain("ETCD_NAME", "LEASEHOLD_REPLACE_MEMBER");
    Processes.signal(pid(1), "INT");
    Processes.signal(pid(1), "HUP");
    assertThat(run(0, "down")).contains("n1 stopped");
    assertThat(run(0, "up")).contains("Server flags as last time: --data-dir=verbatim");
  }

  @Test
  void replacementNeedsAMajorityThatIsNotFrozen() throws IOException {
    run(0, "up --base-port " + port);
    write("n3/started", "");
    run(0, "pause 1");
    long frozen = pid(1);
    await(() -> Processes.isFrozen(frozen));
    assertThat(run(1, "restart 3 --replace")).contains("only a majority of running members");
    run(0, "resume 1");
    assertThat(run(0, "restart 3 --replace"))
        .contains("n3 stopped", "is now in " + data + "/n3.replaced.");
    await(() -> run(0, "logs 3").contains("--replace-member=true"));
  }

  @Test
  void clusterThatLostItsMajorityIsNotStarted() throws IOException {
    write("cluster", "3 " + port);
    write("n1/started", "");
    write("n1/member.properties", "");
    assertThat(run(1, "up")).contains("a majority of the members has lost its data");
    write("n2/member.properties", "");
    run(0, "up");
  }

  @Test
  void addedMemberJoinsUnderTheLowestFreeNumber() throws IOException {
    run(0, "up --base-port " + port);
    write("n1/started", "");
    run(0, "remove 2");
    run(0, "add");
    assertThat(steps).containsExactly("smokeTest", "remove", "add", "awaitVote");
    assertThat(data.resolve("cluster")).hasContent("3 " + port + " 1 3 2");
    await(() -> run(0, "logs 2").contains("--initial-cluster-state existing"));
  }

  @Test
  void failedSmokeTestStopsTheMembers() {
    failingStep = "smokeTest";
    assertThat(run(1, "up --nodes 1 --base-port " + port))
        .endsWith("leasehold: failed\nn1 stopped\n");
  }

  @ParameterizedTest
  @CsvSource({"up", "add", "restart 1"})
  void dryRunStartsNothing(String line) throws IOException {
    write("cluster", "3 " + port);
    settings.put("leasehold.dry-run", "yes");
    assertThat(run(0, line)).isEmpty();
    assertThat(steps).isEmpty();
  }

  private String run(int exitCode, String line) {
    InvocationHandler recorder =
        (proxy, method, arguments) -> {
          steps.add(method.getName());
          if (method.getName().equals(failingStep)) {
            throw new LaunchException("failed");
          }
          return null;
        };
    Class<?>[] types = {ClusterApi.class};
    ClusterApi api =
        (ClusterApi) Proxy.newProxyInstance(types[0].getClassLoader(), types, recorder);
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, UTF_8);
    Script script = new Script(settings, environment, out, out);
    int actual = Main.run(script, () -> api, List.of(line.split(" ", -1)));
    assertThat(actual).as(output.toString(UTF_8)).isEqualTo(exitCode);
    return output.toString(UTF_8);
  }

  private long pid(int number) throws IOException {
    return Long.parseLong(Files.readString(data.resolve("n" + number + ".pid")).strip());
  }

  private void write(String file, String line) throws IOException {
    Files.createDirectories(data.resolve(file).getParent());
    Files.writeString(data.resolve(file), line + "\n");
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.interrupted()).as("timed out").isFalse();
      Processes.pause();
    }
  }
}

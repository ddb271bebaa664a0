package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the launcher script the way a user runs it. */
@Timeout(240)
final class LauncherIT {
  private static final int PORTS = 30;

  @TempDir Path home;

  private final int basePort = FreePorts.run(PORTS);

  /** What the scripts find in their environment beside what is there. */
  private final Map<String, String> environment = new HashMap<>();

  @AfterEach
  void stopWhatRuns() throws Exception {
    var unused = leasehold("down");
  }

  @Test
  void clusterIsProvedSurvivesItsLeaderAndKeepsItsLeasesAcrossDownAndUp() throws Exception {
    Result up = leasehold("up", "--base-port", "" + basePort, "--no-build");
    assertThat(up.code).as(up.output).isZero();
    assertThat(up.output)
        .contains("leads", "granted a lease of 10 s", "renewed it through follower", "revoked it")
        .contains("127.0.0.1:" + basePort, "leasectl --endpoints=");
    assertThat(run("leasectl", "--endpoints=127.0.0.1:" + basePort, "lease", "grant", "10").output)
        .contains("granted with TTL(10s)");
    assertThat(leasehold("status").output)
        .containsPattern("n1 +127.0.0.1:" + basePort)
        .contains("leader", "follower", "ready");
    assertRefused(leasehold("up", "--no-build"), "already running");

    Result kill = leasehold("kill", "leader");
    assertThat(kill.code).as(kill.output).isZero();
    String killed = kill.output.substring(1, 2);
    Conditions.await(
        "another leader",
        Duration.ofSeconds(60),
        () -> {
          Result status = leasehold("status");
          return status.code == 0 && status.output.contains("down");
        });
    Result restart = leasehold("restart", killed, "--no-build");
    assertThat(restart.code).as(restart.output).isZero();
    assertThat(restart.output).contains("n" + killed + " runs, applied index");
    assertThat(leasehold("logs", killed).output).isNotBlank();

    Result down = leasehold("down");
    assertThat(down.code).as(down.output).isZero();
    assertThat(down.output).contains("n1 stopped", "n2 stopped", "n3 stopped", "The data stays");
    assertThat(leasehold("down").output).contains("No member is running");
    Result again = leasehold("up", "--no-build");
    assertThat(again.code).as(again.output).isZero();
    assertThat(again.output).contains("127.0.0.1:" + basePort);
  }

  @Test
  @Tag("long")
  void aClosedClusterIsOneWordAndStaysClosed() throws Exception {
    Result up = leasehold("up", "--tls", "--base-port", "" + basePort, "--no-build");
    assertThat(up.code).as(up.output).isZero();
    awaitThreeReady();
    Path tls = home.toRealPath().resolve("tls");
    String endpoint = "--endpoints=https://127.0.0.1:" + basePort;
    String trusted = "--cacert=" + tls.resolve("ca.pem");
    String[] files = {
      endpoint,
      trusted,
      "--cert=" + tls.resolve("client.pem"),
      "--key=" + tls.resolve("client.key"),
      "lease",
      "grant",
      "10"
    };
    assertThat(up.output).contains(trusted, "--cert=" + tls.resolve("app.pem"));
    assertThat(run("leasectl", files).output).contains("granted with TTL(10s)");
    assertAppHasItsKeysAlone(endpoint, trusted, tls);
    assertThat(run("leasectl", endpoint, trusted, "lease", "list").code).isNotZero();
    assertThat(run("leasectl", "--endpoints=127.0.0.1:" + basePort, "lease", "list").code)
        .isNotZero();
    if (Programs.isInstalled("etcdctl", "version")) {
      Process etcdctl =
          new ProcessBuilder(Stream.concat(Stream.of("etcdctl"), Stream.of(files)).toList())
              .redirectErrorStream(true)
              .start();
      assertThat(new String(etcdctl.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .contains("granted with TTL(10s)");
    }

    assertThat(leasehold("down").code).isZero();
    Result again = leasehold("up", "--no-build");
    assertThat(again.code).as(again.output).isZero();
    assertThat(again.output).contains(trusted);
    assertAppHasItsKeysAlone(endpoint, trusted, tls);
    assertThat(leasehold("down").code).isZero();
    Result closedAgain = leasehold("up", "--tls", "--no-build");
    assertThat(closedAgain.code).as(closedAgain.output).isZero();
  }

  /** On a busy machine a leader may be in doubt for a moment, and says so. */
  private void awaitThreeReady() {
    Conditions.await(
        "three members are ready",
        Duration.ofSeconds(30),
        () ->
            leasehold("status").output.lines().filter(line -> line.endsWith("ready")).count() == 3);
  }

  private void assertAppHasItsKeysAlone(String endpoint, String trusted, Path tls)
      throws Exception {
    String[] app = {
      endpoint,
      trusted,
      "--cert=" + tls.resolve("app.pem"),
      "--key=" + tls.resolve("app.key"),
      "put",
      "app/greeting",
      "hello",
      "--command-timeout=30s"
    };
    assertThat(run("leasectl", app).output.strip()).isEqualTo("OK");
    app[5] = "greeting";
    Result refused = run("leasectl", app);
    assertThat(refused.code).isNotZero();
    assertThat(refused.output).contains("permission denied");
  }

  @Test
  @Tag("long")
  void replacedMemberComesBackWithAnEmptyDirectory() throws Exception {
    Result up = leasehold("up", "--base-port", "" + basePort, "--no-build");
    assertThat(up.code).as(up.output).isZero();
    assertThat(leasehold("stop", "3").output).contains("n3 stopped");

    Result replaced = leasehold("restart", "3", "--replace", "--no-build");

    assertThat(replaced.code).as(replaced.output).isZero();
    assertThat(replaced.output).contains("n3 runs, applied index");
    awaitThreeReady();
  }

  @Test
  @Tag("long")
  void clusterGrowsAndShrinksWhileItRuns() throws Exception {
    Result up = leasehold("up", "--nodes=1", "--base-port", "" + basePort, "--no-build");
    assertThat(up.code).as(up.output).isZero();

    Result grown = leasehold("up", "--nodes=3", "--no-build");
    assertThat(grown.code).as(grown.output).isZero();
    assertThat(grown.output)
        .contains("n2 has caught up and votes", "n3 has caught up and votes")
        .contains("127.0.0.1:" + (basePort + 20));

    Result removed = leasehold("remove", "1");
    assertThat(removed.code).as(removed.output).isZero();
    assertThat(home.resolve("n1")).doesNotExist();
    assertRefused(leasehold("stop", "1"), "no member 1: this cluster has members 2, 3");

    Result added = leasehold("add", "--no-build");
    assertThat(added.code).as(added.output).isZero();
    assertThat(added.output).contains("n1 has caught up and votes");
    awaitThreeReady();

    assertThat(leasehold("down").code).isZero();
    assertRefused(leasehold("up", "--nodes=1", "--no-build"), "holds a cluster of 3");
    Result again = leasehold("up", "--no-build");
    assertThat(again.code).as(again.output).isZero();
    awaitThreeReady();
  }

  @Test
  @Tag("long")
  void membersAreHandedNothingThatIsForOthers() throws Exception {
    environment.putAll(
        Map.of(
            "LEASEHOLD_MAVEN_ARGS", "-o",
            "LEASEHOLD_IMAGE", "leasehold:local",
            "LEASEHOLD_ENDPOINTS", "127.0.0.1:2379",
            "LEASEHOLD_REPLACE_MEMBER", "true",
            "LEASEHOLD_LOG_LEVEL", "debug"));
    Result up = leasehold("up", "--nodes=1", "--base-port", "" + basePort, "--no-build");
    assertThat(up.code).as(up.output).isZero();
    assertThat(leasehold("logs", "1").output).as("the member's own level").contains(" DEBUG ");
  }

  @Test
  @Tag("long")
  void theOthersServeWhereOneMemberHasLostItsDirectory() throws Exception {
    Result up = leasehold("up", "--base-port", "" + basePort, "--no-build");
    assertThat(up.code).as(up.output).isZero();
    assertThat(leasehold("down").code).isZero();
    Files.move(home.resolve("n3"), home.resolve("lost"));

    Result again = leasehold("up", "--no-build");
    assertThat(again.code).as(again.output).isZero();
    assertThat(again.output)
        .contains("member n3 did not start", "./leasehold restart 3 --replace --data-dir " + home);
    assertThat(leasehold("status").output.lines().filter(line -> line.endsWith("ready")))
        .hasSize(2);

    Result replaced = leasehold("restart", "3", "--replace", "--no-build");
    assertThat(replaced.code).as(replaced.output).isZero();
    assertThat(replaced.output).contains("n3 runs, applied index");
  }

  @Test
  @Tag("long")
  void membersThatAreStartedBesideEachOtherFindEachOther() throws Exception {
    Result up = leasehold("up", "--base-port", "" + basePort, "--no-build");
    assertThat(up.code).as(up.output).isZero();
    assertThat(leasehold("stop", "1").code).isZero();
    assertThat(leasehold("stop", "2").code).isZero();
    assertRefused(
        leasehold("restart", "2", "--replace", "--no-build"), "only a majority of running members");

    ExecutorService beside = Executors.newSingleThreadExecutor();
    try {
      Future<Result> second = beside.submit(() -> leasehold("restart", "2", "--no-build"));
      Result first = leasehold("restart", "1", "--no-build");
      assertThat(first.code).as(first.output).isZero();
      assertThat(second.get().code).as(second.get().output).isZero();
    } finally {
      beside.shutdownNow();
    }
  }

  @Test
  void mistakesGetOneLineAndAnExitCode() throws Exception {
    assertRefused(leasehold("launch"), "unknown command launch");
    assertRefused(leasehold("up", "--nodes", "4"), "--nodes 4: choose 1, 3 or 5");
    assertRefused(leasehold("up", "--fast"), "unknown option --fast");
    assertRefused(leasehold("up", "--base-port", "99999"), "--base-port 99999");
    assertRefused(leasehold("status"), "no cluster in " + home.toRealPath());
    assertRefused(run("leasehold", "status", "--data-dir"), "--data-dir: has no value");

    try (ServerSocket taken =
        new ServerSocket(basePort + 10, 1, InetAddress.getLoopbackAddress())) {
      Result up = leasehold("up", "--base-port", "" + basePort, "--no-build");
      assertRefused(up, "port " + taken.getLocalPort() + " is taken");
      if (Files.isDirectory(Path.of("/proc/self/fd"))) {
        assertThat(up.output).contains("by pid " + ProcessHandle.current().pid());
      }
    }
    Path file = Files.createFile(home.resolve("file"));
    assertRefused(
        run("leasehold", "up", "--data-dir", file + "/x", "--no-build"), "cannot write to " + file);
  }

  @Test
  void memberThatDoesNotStartIsShownWithItsLastLines() throws Exception {
    Result up =
        leasehold("up", "--base-port", "" + basePort, "--no-build", "--", "--heartbeat-interval=x");
    assertThat(up.code).isEqualTo(1);
    assertThat(up.output).contains("member n1 did not start", "--heartbeat-interval x");
  }

  @Test
  void pidFileOfAStrangerIsNotBelieved() throws Exception {
    Files.writeString(home.resolve("cluster"), "3 " + basePort + "\n");
    Process stranger = new ProcessBuilder("sleep", "100").start();
    try {
      Files.writeString(home.resolve("n1.pid"), stranger.pid() + "\n");

      assertRefused(leasehold("kill", "1"), "member n1 is not running");
      assertThat(leasehold("down").output).contains("No member is running");

      assertThat(stranger.isAlive()).isTrue();
    } finally {
      stranger.destroyForcibly();
    }
  }

  private record Result(int code, String output) {}

  private static void assertRefused(Result result, String text) {
    assertThat(result.code).as(result.output).isNotZero();
    assertThat(result.output.strip()).startsWith("leasehold: ").contains(text).doesNotContain("\n");
  }

  private Result leasehold(String command, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(command, "--data-dir", home.toString()));
    all.addAll(List.of(arguments));
    return run("leasehold", all.toArray(String[]::new));
  }

  private Result run(String script, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("sh", Distribution.ROOT + "/" + script));
    command.addAll(List.of(arguments));
    // Into a file: the members inherit nothing of it, and no pipe can fill up.
    Path output = Files.createTempFile("leasehold", ".out");
    try {
      ProcessBuilder builder =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
      builder.environment().putAll(environment);
      Process process = builder.start();
      if (!process.waitFor(120, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new AssertionError("hangs: " + command + "\n" + Files.readString(output));
      }
      return new Result(process.exitValue(), Files.readString(output));
    } finally {
      Files.delete(output);
    }
  }
}

package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.HostPrograms.Ended;
import io.leasehold.sockets.FreePorts;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the launcher script the way a user runs it. */
@Timeout(240)
@Tag("tools")
final class LauncherIT {
  private static final int PORTS = 30;

  @TempDir Path home;

  private final int basePort = FreePorts.run(PORTS);

  /** What the scripts find in their environment beside what is there. */
  private final Map<String, String> environment = new HashMap<>();

  /**
   * Makes the CDS or AOT caches first. Otherwise each start is slow, and trains a cache in the
   * background with processes that compete with the test or outlive it.
   */
  @BeforeEach
  void prepareCaches() {
    assertThat(run("leasehold-server", "--prepare").exitCode()).isZero();
    assertThat(run("leasectl", "--prepare").exitCode()).isZero();
  }

  @AfterEach
  void stopWhatRuns() throws Exception {
    leasehold("down");
  }

  @Test
  void clusterPassesSmokeTestAndSurvivesLeaderKillAndRestart() throws Exception {
    String up = succeed("up", "--base-port", "" + basePort, "--no-build");
    assertThat(up)
        .contains("leads", "granted a lease of 10 s", "renewed it through follower", "revoked it")
        .contains("127.0.0.1:" + basePort, "leasectl --endpoints=");
    assertThat(
            run("leasectl", "--endpoints=127.0.0.1:" + basePort, "lease", "grant", "10").output())
        .contains("granted with TTL(10s)");
    assertThat(awaitThreeReady())
        .containsPattern("n1 +127.0.0.1:" + basePort)
        .contains("leader", "follower");
    assertRefused(leasehold("up", "--no-build"), "already running");

    assertThat(up).contains("Endpoints: " + Files.readString(home.resolve("endpoints")));
    String kill = succeed("kill", "leader");
    String killed = kill.substring(1, 2);
    Conditions.await(
        "another leader",
        Duration.ofSeconds(60),
        () -> {
          Ended status = leasehold("status");
          return status.exitCode() == 0 && status.output().contains("down");
        });
    String restart = succeed("restart", killed, "--no-build");
    assertThat(restart).contains("n" + killed + " runs, applied index");
    assertThat(leasehold("logs", killed).output()).isNotBlank();

    String down = succeed("down");
    assertThat(down).contains("n1 stopped", "n2 stopped", "n3 stopped", "The data stays");
    assertThat(leasehold("down").output()).contains("No member is running");
    String again = succeed("up", "--no-build");
    assertThat(again).contains("127.0.0.1:" + basePort);
  }

  @Test
  @Tag("long")
  void tlsFlagStartsASecuredClusterThatStaysSecuredAfterRestart() throws Exception {
    String up = succeed("up", "--tls", "--base-port", "" + basePort, "--no-build");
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
    assertThat(up).contains(trusted, "--cert=" + tls.resolve("app.pem"));
    assertThat(run("leasectl", files).output()).contains("granted with TTL(10s)");
    assertAppHasItsKeysAlone(endpoint, trusted, tls);
    assertThat(run("leasectl", endpoint, trusted, "lease", "list").exitCode()).isNotZero();
    assertThat(run("leasectl", "--endpoints=127.0.0.1:" + basePort, "lease", "list").exitCode())
        .isNotZero();
    if (HostPrograms.works("etcdctl", "version")) {
      assertThat(ChildProcess.start(Map.of(), List.of("etcdctl"), files).finish().output())
          .contains("granted with TTL(10s)");
    }

    assertThat(leasehold("down").exitCode()).isZero();
    String again = succeed("up", "--no-build");
    assertThat(again).contains(trusted);
    assertAppHasItsKeysAlone(endpoint, trusted, tls);
    assertThat(leasehold("down").exitCode()).isZero();
    succeed("up", "--tls", "--no-build");
  }

  /** Returns the status that shows them. */
  private String awaitThreeReady() {
    return Conditions.awaitValue(
        "three members are ready",
        Duration.ofSeconds(30),
        () -> {
          String status = leasehold("status").output();
          return status.lines().filter(line -> line.endsWith("ready")).count() == 3 ? status : null;
        });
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
    assertThat(run("leasectl", app).output().strip()).isEqualTo("OK");
    app[5] = "greeting";
    Ended refused = run("leasectl", app);
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.output()).contains("permission denied");
  }

  @Test
  @Tag("long")
  void replacedMemberComesBackWithAnEmptyDirectory() throws Exception {
    succeed("up", "--base-port", "" + basePort, "--no-build");
    assertThat(leasehold("stop", "3").output()).contains("n3 stopped");

    String replaced = succeed("restart", "3", "--replace", "--no-build");
    assertThat(replaced).contains("n3 runs, applied index");
    awaitThreeReady();
  }

  @Test
  @Tag("long")
  void clusterGrowsAndShrinksWhileItRuns() throws Exception {
    assertThat(succeed("up", "--nodes=1", "--base-port", "" + basePort, "--no-build"))
        .doesNotContain("kill leader");

    String grown = succeed("up", "--nodes=3", "--no-build");
    assertThat(grown)
        .contains("n2 has caught up and votes", "n3 has caught up and votes")
        .contains("127.0.0.1:" + (basePort + 20));

    succeed("remove", "1");
    assertThat(home.resolve("n1")).doesNotExist();
    assertRefused(leasehold("stop", "1"), "no member 1: this cluster has members 2, 3");

    String added = succeed("add", "--no-build");
    assertThat(added).contains("n1 has caught up and votes");
    awaitThreeReady();

    assertThat(leasehold("down").exitCode()).isZero();
    assertRefused(leasehold("up", "--nodes=1", "--no-build"), "holds a cluster of 3");
    succeed("up", "--no-build");
    awaitThreeReady();
  }

  @Test
  @Tag("long")
  void membersDoNotInheritUnrelatedEnvironmentVariables() throws Exception {
    environment.putAll(
        Map.of(
            "LEASEHOLD_MAVEN_ARGS", "-o",
            "LEASEHOLD_IMAGE", "leasehold:local",
            "LEASEHOLD_ENDPOINTS", "127.0.0.1:2379",
            "LEASEHOLD_REPLACE_MEMBER", "true",
            "LEASEHOLD_LOG_LEVEL", "debug"));
    succeed("up", "--nodes=1", "--base-port", "" + basePort, "--no-build");
    assertThat(leasehold("logs", "1").output()).as("the member's own level").contains(" DEBUG ");
  }

  @Test
  @Tag("long")
  void clusterStartsWhenOneMemberHasLostItsDirectory() throws Exception {
    succeed("up", "--base-port", "" + basePort, "--no-build");
    assertThat(leasehold("down").exitCode()).isZero();
    Files.move(home.resolve("n3"), home.resolve("lost"));

    String again = succeed("up", "--no-build");
    assertThat(again)
        .contains("member n3 did not start", "./leasehold restart 3 --replace --data-dir " + home);
    assertThat(leasehold("status").output().lines().filter(line -> line.endsWith("ready")))
        .hasSize(2);

    String replaced = succeed("restart", "3", "--replace", "--no-build");
    assertThat(replaced).contains("n3 runs, applied index");
  }

  @Test
  @Tag("long")
  void membersRestartedConcurrentlyFindEachOther() throws Exception {
    succeed("up", "--base-port", "" + basePort, "--no-build");
    assertThat(leasehold("stop", "1").exitCode()).isZero();
    assertThat(leasehold("stop", "2").exitCode()).isZero();
    assertRefused(
        leasehold("restart", "2", "--replace", "--no-build"), "only a majority of running members");

    ExecutorService beside = Executors.newSingleThreadExecutor();
    try {
      Future<Ended> second = beside.submit(() -> leasehold("restart", "2", "--no-build"));
      succeed("restart", "1", "--no-build");
      assertThat(second.get().exitCode()).as(second.get().output()).isZero();
    } finally {
      beside.shutdownNow();
    }
  }

  @Test
  void memberThatDoesNotStartIsShownWithItsLastLines() throws Exception {
    Ended up =
        leasehold("up", "--base-port", "" + basePort, "--no-build", "--", "--heartbeat-interval=x");
    assertThat(up.exitCode()).isEqualTo(1);
    assertThat(up.output()).contains("member n1 did not start", "--heartbeat-interval x");
  }

  private static void assertRefused(Ended result, String text) {
    assertThat(result.exitCode()).as(result.output()).isNotZero();
    assertThat(result.output().strip())
        .startsWith("leasehold: ")
        .contains(text)
        .doesNotContain("\n");
  }

  /** Runs a command that must succeed, and returns its output. */
  private String succeed(String command, String... arguments) {
    Ended ended = leasehold(command, arguments);
    assertThat(ended.exitCode()).as(ended.output()).isZero();
    return ended.output();
  }

  private Ended leasehold(String command, String... arguments) {
    List<String> all = new ArrayList<>(List.of(command, "--data-dir", home.toString()));
    all.addAll(List.of(arguments));
    return run("leasehold", all.toArray(String[]::new));
  }

  private Ended run(String script, String... arguments) {
    return ChildProcess.start(
            environment, List.of("sh", Distribution.ROOT + "/" + script), arguments)
        .finish();
  }
}

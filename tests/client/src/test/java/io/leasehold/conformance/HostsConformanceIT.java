package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MetricsPage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the clients for Python and Node in the ways in which programs and their tests use them. */
@Timeout(600)
@Tag("tools")
final class HostsConformanceIT {
  private static final String PYTEST =
      " -B -m pytest -p no:cacheprovider -p leasehold.pytest_plugin ";

  @TempDir static Path home;
  @AutoClose private static LoopbackCluster cluster;

  @BeforeAll
  static void start() {
    cluster = LoopbackCluster.start(home.resolve("cluster"), "256m", 1);
  }

  private static void withEach(LoopbackCluster members, Consumer<Adapter> scenario) {
    Parallel.each(
        Adapter.Language.scripted(),
        language -> {
          try (Adapter client = new Adapter(language, "host", members.endpoints(), Map.of())) {
            scenario.accept(client);
          }
        });
  }

  @Test
  void aHoldThatIsEnteredTwiceIsReleasedByTheLastEnd() {
    withEach(
        cluster,
        client -> {
          String lock = client.name + "-twice";
          long token = client.hold("lock", lock, Duration.ofMinutes(1));
          List.of("enter ", "enter ", "leave ").forEach(command -> client.run(command + lock));
          assertThat(client.state(lock)).isEqualTo("alive " + token);
          client.run("leave " + lock);
          assertThat(client.ask("holder " + lock)).isEmpty();
        });
  }

  @Test
  void fakeTimersStopNoRenewals() {
    withEach(
        cluster,
        client -> {
          String lock = client.name + "-faked";
          long token = client.hold("lock", lock, Duration.ofSeconds(5));
          client.run("fake timers");
          Conditions.letPass(Duration.ofSeconds(7));
          assertThat(client.state(lock)).isEqualTo("alive " + token);
          assertThat(client.ask("holder " + lock)).isEqualTo(client.name + " " + token);
        });
  }

  @Test
  void ofThousandsOfFreeLocksAskedAtOnceOnlyTheInvalidOneFails() throws IOException {
    withEach(cluster, HostsConformanceIT::burst);
    assertThat(MetricsPage.text(cluster.member(0))).contains("\"Batch\"");
  }

  private static void burst(Adapter client) {
    assertThat(client.ask("burst " + client.name + " 2000")).isEqualTo("Refused");
  }

  @Test
  void bothPassTheirOwnTests() {
    runOwnTests(Adapter.PYTHON + PYTEST + "tests", System.getenv("PATH"));
  }

  @Test
  @Tag("long")
  void bothPassTheirOwnTestsOnTheNewestRuntimes() {
    runOwnTests("python" + PYTEST + "tests -m 'not frameworks'", pathWithNewestRuntimes());
  }

  @Test
  void theDecoratorAcceptsTheDeferredAnnotationsOfTheNewestPython() {
    run("python", "python" + PYTEST + "tests/test_annotations.py", pathWithNewestRuntimes());
  }

  private static String pathWithNewestRuntimes() {
    String newest = System.getenv("LEASE_TEST_NEWEST");
    assumeTrue(newest != null, "needs the newest Python and Node, as .ci/install.sh provides them");
    return newest + ":" + System.getenv("PATH");
  }

  private static void runOwnTests(String pytest, String path) {
    Parallel.each(
        Adapter.Language.scripted(),
        language -> {
          boolean isPython = language.name().equals("python");
          String command = isPython ? pytest : "node --test test/*.test.js";
          run(language.name(), command, path);
        });
  }

  private static void run(String client, String command, String path) {
    Map<String, String> variables =
        Map.of(
            "LEASE_CLIENT_ENDPOINTS", cluster.endpoints(), "PATH", Distribution.ROOT + ":" + path);
    HostPrograms.run(Adapter.CLIENTS.resolve(client), variables, List.of("sh", "-c", command));
  }
}

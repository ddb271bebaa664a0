package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MetricsPage;
import io.leasehold.harness.Server;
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

  @Test
  void release03GetsThemInSingleCalls() {
    Server.RELEASE_0_3.assumeBuilt();
    try (LoopbackCluster former =
        LoopbackCluster.start(Server.RELEASE_0_3, home.resolve("former"), "256m", 1)) {
      withEach(former, HostsConformanceIT::burst);
    }
  }

  private static void burst(Adapter client) {
    assertThat(client.ask("burst " + client.name + " 2000")).isEqualTo("Refused");
  }

  @Test
  void bothPassTheirOwnTests() {
    Map<String, String> commands =
        Map.of(
            "python",
            Adapter.PYTHON + " -B -m pytest -p no:cacheprovider -p leasehold.pytest_plugin tests",
            "node",
            "node --test test/*.test.js");
    Map<String, String> variables =
        Map.of(
            "LEASE_CLIENT_ENDPOINTS",
            cluster.endpoints(),
            "PATH",
            Distribution.ROOT + ":" + System.getenv("PATH"));
    Parallel.each(
        Adapter.Language.scripted(),
        language ->
            HostPrograms.run(
                Adapter.CLIENTS.resolve(language.name()),
                variables,
                List.of("sh", "-c", commands.get(language.name()))));
  }
}

package io.leasehold.conformance;

import static io.leasehold.conformance.Adapter.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.conformance.Adapter.Language;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.sockets.HostPort;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how all clients follow a DNS name: through a rollout, and with a slow or failed name
 * server.
 */
@Timeout(300)
@Tag("tools")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
final class NamesConformanceIT {
  private static final Duration TTL = Duration.ofSeconds(9);
  private static final Duration RESTART = Duration.ofSeconds(2);

  /** A rollout waits this long after a member is back, as the chart's does. */
  private static final Duration READY = Pods.CACHE;

  private static final Duration SLOW_LOOKUP = Duration.ofSeconds(5);

  @TempDir static Path home;
  @AutoClose private static LoopbackCluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        LoopbackCluster.start(home.resolve("cluster"), "256m", 5, "--host-whitelist", Pods.NAME);
  }

  private static List<HostPort> members(int count) {
    return cluster.members().stream().limit(count).map(it -> it.machine().client()).toList();
  }

  @Test
  void noLockIsAtRiskInARolloutOfThreeOrFiveMembers() {
    List<Language> languages = Language.all();
    CountDownLatch started = new CountDownLatch(2 * languages.size());
    Parallel.each(
        List.of(3, 5),
        size -> Parallel.each(languages, language -> rollOut(language, size, started)));
  }

  private static void rollOut(Language language, int size, CountDownLatch started)
      throws Exception {
    String name = language.name() + "-" + size;
    Path hosts = home.resolve(name);
    try (Pods pods = new Pods(hosts, members(size));
        Adapter client = pods.client(language, hosts)) {
      // New processes take all CPU time for seconds, which must not count against the TTL.
      client.await("holder none", "");
      started.countDown();
      assertThat(started.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();

      long token = client.hold("lock", name, TTL);
      for (String address : pods.addresses()) {
        HostPort member = pods.stop(address);
        Conditions.letPass(RESTART);
        pods.start(member);
        Conditions.letPass(READY);
      }
      // By then, a client that has only old addresses has signalled its risk.
      Conditions.letPass(RESTART);
      assertThat(client.state(name)).isEqualTo("alive " + token);
      client.run("release " + name);
      client.await("holder " + name, "");
    }
  }

  @Test
  void aLateLookupCountsAndItsAddressesOutlastTheNameServer() {
    Parallel.each(
        Language.all(),
        language -> {
          String name = language.name() + "-slow";
          Path hosts = home.resolve(name);
          Path pipe = home.resolve(name + ".pipe");
          HostPrograms.run("mkfifo", pipe.toString());
          try (Pods pods = new Pods(hosts, members(2));
              Adapter client = pods.client(language, pipe)) {
            client.acquire("lock", name, TTL);
            // The pipe opens when the client's lookup begins. All later lookups fail.
            try (OutputStream answer = Files.newOutputStream(pipe)) {
              Files.delete(pipe);
              Conditions.letPass(SLOW_LOOKUP);
              Files.copy(hosts, answer);
            }
            client.awaitHeld(name);
            pods.disconnect();
            client.run("release " + name);
            client.await("holder " + name, "");
          }
        });
  }
}

package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.BulkGrants;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.RenewalLoad;
import io.leasehold.harness.Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the last release's clients keep their locks while its cluster is upgraded. */
@Tag("long")
@Timeout(600)
final class FormerClientsIT {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final Path CLIENTS = Distribution.FORMER.resolve("clients");

  private static final String PYTHON =
      """
      import select, sys, leasehold
      with leasehold.connect(sys.argv[1]) as client, client.lock("python", ttl=10) as hold:
          print("held", flush=True)
          while not select.select([sys.stdin], [], [], 0.1)[0]:
              hold.require()
      """;

  private static final String NODE =
      """
      require(process.env.CLIENT).connect(process.argv[1]).then(async (client) => {
        await client.withLock("node", { ttl: 10 }, async (hold) => {
          console.log("held");
          await require("events").once(process.stdin.resume(), "end", { signal: hold.signal });
        });
        await client.close();
      });
      """;

  @TempDir Path home;

  /**
   * A program that waits for a lock, prints "held", and holds the lock until its input ends. It
   * fails if the lock is ever at risk.
   */
  private record Client(String lock, Map<String, String> variables, List<String> command) {
    ChildProcess enqueue(LoopbackCluster cluster, int position) {
      ChildProcess process = cluster.own(ChildProcess.start(variables, command));
      Conditions.await(
          lock + " has " + position + " keys",
          SOON,
          () -> Keys.withPrefix(cluster.member(0), lock + "/").size() == position);
      return process;
    }
  }

  private record Queue(ChildProcess holder, ChildProcess waiter) {
    void assertHeldAndPassedOn() {
      assertThat(holder.isRunning()).as(holder.output()).isTrue();
      assertThat(waiter.lines()).doesNotContain("held");
      release(holder);
      release(waiter);
    }

    private static void release(ChildProcess process) {
      Conditions.await(
          "it holds the lock",
          SOON,
          () -> process.lines().contains("held") || !process.isRunning());
      process.endInput();
      assertThat(process.awaitExit()).as(process.output()).isZero();
    }
  }

  @Test
  void holdersKeepTheirLocksAndWaitersTheirTurnUnderLoad() throws Exception {
    Server.FORMER.assumeBuilt();
    assumeTrue(HostPrograms.works("python3", "--version"), "no python3");
    assumeTrue(HostPrograms.works("node", "--version"), "no node");
    try (LoopbackCluster cluster = LoopbackCluster.start(Server.FORMER, home)) {
      List<Queue> queues = new ArrayList<>();
      for (Client client : clients(cluster.endpoints())) {
        queues.add(new Queue(client.enqueue(cluster, 1), client.enqueue(cluster, 2)));
      }

      upgradeUnderLoad(cluster);

      queues.forEach(Queue::assertHeldAndPassedOn);
    }
  }

  private static void upgradeUnderLoad(LoopbackCluster cluster) throws InterruptedException {
    try (RenewalLoad load = new RenewalLoad(cluster.members(), TTL, Duration.ofSeconds(2));
        KeyWriter writer = new KeyWriter(cluster.members())) {
      List<Long> leases = BulkGrants.many(cluster.members(), 1000, TTL.toSeconds(), 64, load::add);
      for (MemberProcess member : cluster.members()) {
        assertThat(member.stop()).as(member.lastLines()).isZero();
        member.runBy(Server.LEASEHOLD);
        cluster.startAgain(member);
      }
      // A lock that is no longer renewed ends in this time.
      Conditions.letPass(TTL.multipliedBy(2));

      assertThat(load.ended()).isEmpty();
      assertThat(writer.stop()).isGreaterThan(100);
      for (MemberProcess member : cluster.members()) {
        assertThat(LoopbackCluster.leaseIds(member)).containsAll(leases);
        writer.assertAllAreIn(member);
      }
    }
  }

  private static List<Client> clients(String endpoints) {
    return List.of(
        new Client(
            "java",
            Map.of("CLASSPATH", CLIENTS + "/leasectl/target/dist/lib/*"),
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "io.leasehold.cli.Main",
                "--endpoints=" + endpoints,
                "lock",
                "--ttl=10",
                "java",
                "--",
                "sh",
                "-c",
                "echo held; cat")),
        new Client(
            "python",
            Map.of("PYTHONPATH", CLIENTS.resolve("python").toString()),
            List.of("python3", "-c", PYTHON, endpoints)),
        new Client(
            "node",
            Map.of("CLIENT", CLIENTS.resolve("node").toString()),
            List.of("node", "-e", NODE, endpoints)));
  }
}

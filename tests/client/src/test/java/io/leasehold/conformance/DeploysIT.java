package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.conformance.DeployJournal.Event;
import io.leasehold.conformance.DeployRound.Fault;
import io.leasehold.conformance.DeployRound.Step;
import io.leasehold.conformance.Deployment.Shop;
import io.leasehold.conformance.shop.JavaShop;
import io.leasehold.conformance.shop.SpringShop;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.SqlServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks how the work of Java, Spring, Python and Node services stops when faults hit them. */
@Tag("long")
@Timeout(900)
final class DeploysIT {
  @TempDir Path home;

  /** Returns as many fresh seeds as the property "seeds" says, or else the property "seed". */
  static LongStream seeds() {
    Integer fresh = Integer.getInteger("seeds");
    return fresh == null
        ? LongStream.of(Long.getLong("seed", 1))
        : new Random().longs(fresh, 0, 1_000_000_000);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void workStopsAndResumesByTheRules(long seed) {
    assumeTrue(
        SqlServer.Kind.POSTGRESQL.isInstalled()
            && HostPrograms.works(Adapter.PYTHON, "-c", "import django, psycopg2")
            && Files.isDirectory(Adapter.CLIENTS.resolve("node/node_modules")),
        "needs the packages that .ci/install.sh names, and npm install in clients/node");
    System.out.printf("deploys: seed %d, in %s%n", seed, home);
    List<Shop> shops = shops();
    Random random = new Random(seed);
    List<List<DeployRound>> plans =
        shops.stream()
            .map(shop -> DeployRound.plan(random, shop.jobs(), shop.otherWork(), shop.ownRounds()))
            .toList();
    List<String> findings = new CopyOnWriteArrayList<>();
    // No fault hits a member, so one is enough.
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "384m", 1)) {
      Parallel.each(
          shops,
          shop -> {
            try (SqlServer database = SqlServer.start(SqlServer.Kind.POSTGRESQL);
                Deployment deployment =
                    new Deployment(shop, home.resolve(shop.name()), cluster, database)) {
              List<Event> journal = deployment.run(plans.get(shops.indexOf(shop)));
              DeployChecker.findings(journal).forEach(it -> findings.add(shop + ": " + it));
            } catch (HarnessException e) {
              findings.add(shop + ": " + e.getMessage());
            }
          });
    }
    assertThat(findings).as("the findings of seed %d, with journals in %s", seed, home).isEmpty();
  }

  private static List<Shop> shops() {
    List<String> java = java(System.getProperty("java.home"), JavaShop.class);
    List<String> spring = java(newestJdk(), SpringShop.class);
    Path library = Adapter.CLIENTS.resolve("python");
    List<String> python =
        List.of("env", "PYTHONPATH=" + library, Adapter.PYTHON, "-Bu", library + "/tests/shop.py");
    List<String> node = List.of("node", Adapter.CLIENTS + "/node/test/shop.js");
    List<String> payout = List.of("payout");
    List<String> both = List.of("payout", "report");
    // No deposit may commit once an outage has put its lock at risk.
    DeployRound cutDeposit = DeployRound.of("deposit", Step.WATCHFUL, Fault.OUTAGE);
    DeployRound blockedCallback = DeployRound.of("callback", Step.UNATTENDED);
    DeployRound blockedLoop = DeployRound.of("order", Step.BLOCKING);
    return List.of(
        new Shop("java", java, payout, List.of(), List.of(), Set.of()),
        new Shop(
            "spring", spring, payout, List.of("deposit"), List.of(cutDeposit), Set.of("payout")),
        new Shop("python", python, both, List.of(), List.of(blockedCallback), Set.copyOf(both)),
        new Shop("node", node, both, List.of(), List.of(blockedLoop), Set.copyOf(both)));
  }

  private static List<String> java(String jdk, Class<?> main) {
    return List.of(
        jdk + "/bin/java",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-XX:+UnlockDiagnosticVMOptions",
        "-XX:-BytecodeVerificationRemote",
        "-Dslf4j.provider=" + WarningsOnStandardError.class.getName(),
        "-cp",
        System.getProperty("java.class.path"),
        main.getName());
  }

  /** Spring uses virtual threads on JDK 21 or newer, whichever JDK runs the tests. */
  private static String newestJdk() {
    String script = Distribution.ROOT.resolve("deploy/scripts/jdk.sh").toString();
    return HostPrograms.run(
            "sh",
            "-c",
            "JDK_ONLY=; JAVA_HOME=$1; . \"$0\"; jdk_newest",
            script,
            System.getProperty("java.home"))
        .strip();
  }
}

package io.leasehold.bench.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.scenario.BenchProgress;
import io.leasehold.bench.scenario.PublishedScenarios;
import io.leasehold.bench.scenario.Scenario;
import io.leasehold.bench.scenario.Scenarios;
import io.leasehold.harness.Server;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Tests that minimal runs of the scenarios against real members produce results, regardless of the
 * values.
 */
@Tag("tools")
final class ScenariosIT {
  @TempDir Path temp;

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final BenchCommands commands =
      new BenchCommands(new PrintStream(printed, true, StandardCharsets.UTF_8), false);

  @Test
  @Timeout(120)
  void someScenariosOnOneMember() throws Exception {
    Path file = temp.resolve("results.json");
    measure(
        "run grant-64 renew-leader renew-batch-leader time-to-live revoke-1-keys lock-1"
            + " acquire-1"
            + " put-guarded json-put-64 json-range-64 put-to-event"
            + " --members 1 --seconds 1 --warm-up 0 --leases 500 --json "
            + file);
    Map<String, JsonNode> results = results(Files.readAllLines(file));
    assertThat(results)
        .containsOnlyKeys(
            "grant-64",
            "renew-leader",
            "renew-batch-leader",
            "time-to-live",
            "revoke-1-keys",
            "lock-1",
            "acquire-1",
            "put-guarded",
            "json-put-64",
            "json-range-64",
            "put-to-event");
    results.values().forEach(ScenariosIT::assertMeasured);
    assertThat(printed.toString(StandardCharsets.UTF_8)).contains("renew-leader", "p99Millis");
  }

  /** Over mutual TLS, with a user's rights; the same load on etcd, if that is chosen. */
  @Test
  @Timeout(240)
  @Tag("long")
  void clustersWithUsersAreMeasured() throws Exception {
    for (Server server : Server.chosen()) {
      Map<String, JsonNode> results =
          measure(
              "run grant-64 renew-leader put-to-event --users --members 1 --seconds 1"
                  + " --warm-up 0 --leases 500 --target "
                  + server.name().toLowerCase(Locale.ROOT));

      assertThat(results).containsOnlyKeys("grant-64", "renew-leader", "put-to-event");
      results.values().forEach(result -> assertMeasuredOver("mutual TLS, users", result));
    }
  }

  private static void assertMeasuredOver(String access, JsonNode result) {
    String name = result.get("scenario").asText();
    assertThat(result.get("access").asText()).as(name).isEqualTo(access);
    assertThat(result.get("errors").properties()).as(name).isEmpty();
    assertThat(result.get("figures").get("operations").asLong()).as(name).isPositive();
  }

  /** Renewals and JSON over mutual TLS, on both. */
  @Test
  @Timeout(240)
  @Tag("long")
  void bothServersAreMeasuredOverTls() throws Exception {
    for (Server server : Server.present()) {
      Map<String, JsonNode> results =
          measure(
              "run --tls renew-leader json-put-64 json-range-64 --members 1 --seconds 1"
                  + " --warm-up 1 --leases 500 --target "
                  + server.name().toLowerCase(Locale.ROOT));

      assertThat(results).containsOnlyKeys("renew-leader", "json-put-64", "json-range-64");
      results.values().forEach(result -> assertMeasuredOver("mutual TLS", result));
    }
  }

  @Test
  @Timeout(240)
  @Tag("long")
  void twoClustersTakeOneRateAtTheSameTime() {
    assumeThat(Server.present()).contains(Server.ETCD);

    int exitCode =
        run(
            "compare acquire-1 --together --rate 20 --members 1 --seconds 2 --warm-up 1 --rounds 1");

    assertThat(exitCode).as(printed.toString(StandardCharsets.UTF_8)).isZero();
    assertThat(printedLines().stream().filter(line -> line.startsWith("{")))
        .hasSize(2)
        .allSatisfy(line -> assertThat(line).contains("workMicrosEach", "\"errors\":{}"));
  }

  @Test
  @Timeout(120)
  @Tag("long")
  void fixedRateIsKept() throws Exception {
    measure("run renew-leader --members 1 --seconds 2 --warm-up 3 --rate 200 --leases 300");
    JsonNode result = results(printedLines()).get("renew-leader");
    // The machine may be busy, but what was due is done all the same, and nothing beyond it.
    assertThat(result.get("figures").get("operations").asLong()).isBetween(100L, 1_100L);
  }

  @Test
  @Timeout(60)
  @Tag("long")
  void generatorMeasuresItself() throws Exception {
    Map<String, JsonNode> results =
        measure(
            "ceiling renew-leader renew-batch-leader grant-256 json-put-64 json-range-64"
                + " --seconds 1 --warm-up 0");

    assertThat(results).hasSize(5);
    results.values().forEach(ScenariosIT::assertMeasured);
  }

  @Test
  void somethingMissingIsReportedInOneLine() throws Exception {
    assertThat(run("measure")).isEqualTo(2);
    assertThat(printedLines()).containsExactly("bench: no command measure; see bench help");
  }

  @Test
  @Tag("long")
  @Timeout(900)
  void everyScenarioRunsAtSmallScale() throws Exception {
    String names = Scenarios.all().stream().map(Scenario::name).collect(Collectors.joining(" "));
    Map<String, JsonNode> results =
        measure("run " + names + " --members 3 --heap 384m --seconds 1 --warm-up 1 --leases 2000");

    assertThat(results)
        .containsOnlyKeys(Scenarios.all().stream().map(Scenario::name).toArray(String[]::new));
    JsonNode lateness = results.get("expiry-lateness").get("figures");
    assertThat(lateness.get("seen")).isEqualTo(lateness.get("expected"));
    // Rule S1: no lease ends before its time.
    assertThat(lateness.get("earliestMillis").asDouble()).isPositive();
    assertThat(results.get("expiry-many-keys").get("figures").get("events").asLong())
        .isEqualTo(2000);
    assertThat(results.get("snapshot").get("figures").get("snapshotsOfLeader").asLong())
        .isPositive();
    assertThat(results.get("steady").get("figures").get("leasesLost").asLong()).isZero();
  }

  /** Runs a command that must succeed, and returns the results that it prints, by scenario. */
  private Map<String, JsonNode> measure(String words) throws IOException {
    printed.reset();
    assertThat(run(words)).as(printed.toString(StandardCharsets.UTF_8)).isZero();
    return results(printedLines());
  }

  private int run(String words) {
    return commands.parser().execute(words.split(" ", -1));
  }

  private List<String> printedLines() {
    return printed.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private static Map<String, JsonNode> results(List<String> lines) throws IOException {
    Map<String, JsonNode> results = new LinkedHashMap<>();
    for (String line : lines) {
      if (line.startsWith("{")) {
        JsonNode result = new JsonMapper().readTree(line);
        results.put(result.get("scenario").asText(), result);
      }
    }
    return results;
  }

  private static void assertMeasured(JsonNode result) {
    JsonNode figures = result.get("figures");
    String name = result.get("scenario").asText();
    assertThat(figures.get("operations").asLong()).as(name).isPositive();
    assertThat(figures.get("perSecond").asDouble()).as(name).isPositive();
    assertThat(figures.get("p50Millis").asDouble())
        .as(name)
        .isPositive()
        .isLessThanOrEqualTo(figures.get("maxMillis").asDouble());
    assertThat(result.get("errors").properties()).as(name).isEmpty();
    assertThat(result.get("serverCpuSeconds").properties()).as(name).hasSize(1);
    assertThat(result.get("seconds").asDouble()).as(name).isPositive();
    assertThat(result.get("members").asInt()).as(name).isEqualTo(1);
    assertThat(result.get("jdk").asText()).as(name).isEqualTo(System.getProperty("java.version"));
  }

  /** Their expiry would slow down a later scenario, by far the most on etcd. */
  @Test
  @Timeout(240)
  void leasesThatLockScenariosLeaveOutlastTheRun() throws Exception {
    assumeThat(Server.present()).contains(Server.ETCD);
    RunOptions options =
        CommandLine.populateCommand(new RunOptions(), "--warm-up", "0", "--seconds", "1");
    BenchCluster etcd = BenchCluster.start(BenchTarget.ETCD);
    PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
    BenchProgress progress = new BenchProgress(out, false);
    try (Runner runner = new Runner(options, BenchTarget.ETCD, () -> etcd, progress, out)) {
      runner.round(
          1, List.of(Scenarios.named("acquire-256"), PublishedScenarios.PYTHON), result -> {});

      assertThat(runner.failures()).as(printed.toString(StandardCharsets.UTF_8)).isZero();
      BenchMember leader = etcd.leader();
      assertThat(
              leader.leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList())
          .extracting(lease -> leader.timeToLive(lease.getID(), false).getGrantedTTL())
          .containsOnly(3600L);
    }
  }
}

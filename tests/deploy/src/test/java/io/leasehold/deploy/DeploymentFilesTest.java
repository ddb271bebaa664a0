package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.leasehold.harness.Compose;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the Compose files, alerts and systemd unit with the programs that will read them. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
final class DeploymentFilesTest {
  private static final YAMLMapper YAML = new YAMLMapper();

  @Test
  void everyAlertHasTestsAndPassesThem() throws Exception {
    Set<String> tested = new TreeSet<>();
    Pattern.compile("alertname: (\\w+)")
        .matcher(
            SourceTree.text("deploy/prometheus/alerts.test.yml")
                + SourceTree.text("deploy/prometheus/slow-alerts.test.yml"))
        .results()
        .forEach(match -> tested.add(match.group(1)));
    assertThat(tested).isEqualTo(alerts());

    assumeTrue(
        HostPrograms.works("promtool", "--version"),
        "no promtool (Debian: apt install prometheus) to run the alerts' tests with");
    assertThat(
            output(
                "deploy/prometheus",
                "promtool",
                "test",
                "rules",
                "alerts.test.yml",
                "slow-alerts.test.yml"))
        .contains("SUCCESS")
        .doesNotContain("FAILED");
    assertThat(output("deploy/prometheus", "promtool", "check", "config", "prometheus.yml"))
        .contains("1 rule files found");
  }

  @Test
  void alertsAndDashboardWorkInASharedPrometheus() {
    assumeTrue(
        HostPrograms.works("promtool", "--version"), "no promtool to evaluate the rules with");
    assertThat(output("tests/deploy/src/test/python", "python3", "-B", "monitoring_scenarios.py"))
        .contains("SUCCESS")
        .doesNotContain("FAILED");
  }

  @Test
  void operationsGuideCoversEveryAlert() throws IOException {
    String operations = SourceTree.text("docs/run/alerts.md");
    assertThat(alerts())
        .hasSizeGreaterThan(10)
        .allSatisfy(alert -> assertThat(operations).contains("`" + alert + "`"));
  }

  private static Set<String> alerts() throws IOException {
    Set<String> alerts = new TreeSet<>();
    JsonNode file = YAML.readTree(SourceTree.text("deploy/prometheus/alerts.yml"));
    alerts.addAll(file.findValuesAsText("alert"));
    return alerts;
  }

  @Test
  void composeTakesBothFilesAndEachMemberKnowsAllOthers() throws Exception {
    assumeTrue(
        Compose.isInstalled(), "neither docker compose nor docker-compose to read the files with");
    assertCluster("docker-compose.yml", 3);
    assertCluster("deploy/docker-compose.5.yml", 5);
  }

  @Test
  void securedComposeMembersUseOnlyTlsAndSeparateCertificates() throws Exception {
    assumeTrue(
        Compose.isInstalled(), "neither docker compose nor docker-compose to read the file with");
    JsonNode services = services("docker-compose.yml", "tls");
    String issued = services.path("certificates").path("command").toString();
    for (String name : List.of("s1", "s2", "s3")) {
      JsonNode environment = services.path(name).path("environment");
      assertThat(environment.path("LEASEHOLD_NAME").asText()).isEqualTo(name);
      assertThat(environment.toString()).contains("https://").doesNotContain("http://");
      for (String prefix : List.of("LEASEHOLD_", "LEASEHOLD_PEER_")) {
        assertThat(environment.path(prefix + "CERT_FILE").asText())
            .isEqualTo("/tls/" + name + ".pem");
        assertThat(environment.path(prefix + "KEY_FILE").asText())
            .isEqualTo("/tls/" + name + ".key");
        assertThat(environment.path(prefix + "TRUSTED_CA_FILE").asText()).isEqualTo("/tls/ca.pem");
      }
      assertThat(issued).contains(name);
    }
  }

  private static JsonNode services(String file, String profile) throws Exception {
    List<String> command = new ArrayList<>(Compose.command());
    command.addAll(List.of("-f", file, "--profile", profile, "config"));
    return YAML.readTree(output(".", command.toArray(new String[0]))).path("services");
  }

  private static void assertCluster(String file, int size) throws Exception {
    JsonNode services = services(file, "monitoring");
    List<String> peers = new ArrayList<>();
    for (int n = 1; n <= size; n++) {
      peers.add("n" + n + "=http://n" + n + ":2380");
    }
    List<String> ports = new ArrayList<>();
    for (int n = 1; n <= size; n++) {
      JsonNode member = services.path("n" + n);
      JsonNode environment = member.path("environment");
      assertThat(environment.path("LEASEHOLD_NAME").asText()).isEqualTo("n" + n);
      assertThat(environment.path("LEASEHOLD_INITIAL_CLUSTER").asText())
          .isEqualTo(String.join(",", peers));
      assertThat(peers)
          .contains(
              "n" + n + "=" + environment.path("LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS").asText());
      assertThat(member.path("read_only").asBoolean()).isTrue();
      assertThat(member.path("volumes")).hasSize(1);
      // One program prints a line, the other an object.
      JsonNode port = member.path("ports").path(0);
      ports.add(port.isTextual() ? published(port.asText()) : port.path("published").asText());
    }
    assertThat(ports)
        .isEqualTo(List.of("2379", "22379", "32379", "42379", "52379").subList(0, size));
    assertThat(services.has("n" + (size + 1))).isFalse();
    assertThat(services.has("prometheus") && services.has("grafana")).isTrue();
    assertThat(SourceTree.text("deploy/prometheus/members." + size + ".yml"))
        .contains("\"n" + size + ":2381\"")
        .doesNotContain("\"n" + (size + 1) + ":2381\"");
  }

  @Test
  void unitFilePassesSystemdVerification(@TempDir Path directory) throws Exception {
    assumeTrue(HostPrograms.works("systemd-analyze", "--version"), "no systemd-analyze to ask");
    // It looks for the program that the unit starts, which is here as well.
    Path unit = directory.resolve("leasehold.service");
    Path program = SourceTree.path("leasehold-server").normalize();
    Files.writeString(
        unit,
        SourceTree.text("deploy/systemd/leasehold.service")
            .replace("/opt/leasehold/leasehold-server", "\"" + program + "\""));
    assertThat(output(".", "systemd-analyze", "verify", unit.toString())).isEmpty();
  }

  @Test
  void packagedComposeFileDefinesThreeMembersOnceItIsInitialized() throws Exception {
    assumeTrue(
        Compose.isInstalled(), "neither docker compose nor docker-compose to read the file with");
    List<String> command = new ArrayList<>(Compose.command());
    command.addAll(List.of("-f", "deploy/package/compose.yaml", "config"));
    HostPrograms.Ended refused = HostPrograms.attempt(SourceTree.path("."), Map.of(), command);
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.output()).contains("run deploy/leasehold-compose init");

    String config =
        HostPrograms.run(SourceTree.path("."), Map.of("LEASEHOLD_INITIALIZED", "true"), command);
    JsonNode services = YAML.readTree(config).path("services");
    assertThat(services).hasSize(3);
    for (int n = 1; n <= 3; n++) {
      JsonNode environment = services.path("n" + n).path("environment");
      assertThat(environment.path("LEASEHOLD_NAME").asText()).isEqualTo("n" + n);
      assertThat(environment.path("LEASEHOLD_INITIAL_CLUSTER").asText())
          .contains(
              "n" + n + "=" + environment.path("LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS").asText());
      assertThat(services.path("n" + n).path("image").asText())
          .isEqualTo("leasehold:" + Packages.VERSION);
    }
  }

  private static String output(String directory, String... command) {
    return HostPrograms.run(SourceTree.path(directory), Map.of(), List.of(command));
  }

  /** Of {@code address:published:target}. */
  private static String published(String port) {
    return port.substring(port.indexOf(':') + 1, port.lastIndexOf(':'));
  }

  @Test
  void eachImageIsBuiltByOneServiceAndTheConsoleIsOpen() throws Exception {
    assumeTrue(Compose.isInstalled(), "no Compose to read the files with");
    for (String file : List.of("docker-compose.yml", "deploy/docker-compose.5.yml")) {
      JsonNode services = services(file, "tls");
      assertThat(services.findParents("build"))
          .extracting(service -> service.path("image"))
          .doesNotHaveDuplicates()
          .contains(services.at("/n2/image"));
      assertThat(services.at("/n2/environment/LEASEHOLD_OPEN_CONSOLE").asText()).isEqualTo("true");
    }
  }

  @Test
  void onlyTheServiceThatBuildsAnImageMayPullIt() throws IOException {
    JsonNode services = YAML.readTree(SourceTree.text("deploy/member.yml")).path("services");
    assertThat(services.at("/member/pull_policy").asText()).isEqualTo("never");
    assertThat(services.at("/building-member/pull_policy").asText()).isEqualTo("if_not_present");
  }

  @Test
  void theDashboardsFirstScreenShowsLocksAndDisks() throws IOException {
    List<String> queries = new ArrayList<>();
    for (JsonNode panel :
        YAML.readTree(SourceTree.text("deploy/grafana/dashboards/leasehold.json")).path("panels")) {
      if (panel.at("/gridPos/y").asInt() < 12) {
        queries.addAll(panel.findValuesAsText("expr"));
      }
    }
    assertThat(String.join(" ", queries)).contains("lock_claims", "wal_fsync", "disk_free_bytes");
  }
}

package io.leasehold.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.Repository;
import io.leasehold.jepsen.history.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ComposeFilesTest {
  @TempDir private Path home;

  @Test
  void flagsArePassedAsEnvironmentVariables() {
    assertThat(
            ComposeFiles.variables(
                List.of("--snapshot-count", "200", "--lease-checkpoint-interval=5s")))
        .isEqualTo(
            Map.of("LEASEHOLD_SNAPSHOT_COUNT", "200", "LEASEHOLD_LEASE_CHECKPOINT_INTERVAL", "5s"));
    assertThatThrownBy(() -> ComposeFiles.variables(List.of("snapshot-count", "200")))
        .hasMessageContaining("--name value");
  }

  @Test
  void runSettingsExtendTheRepositoryComposeFile() throws Exception {
    ComposeFiles files =
        new ComposeFiles(ClusterPlan.of(home, ServerProgram.LEASEHOLD, "--snapshot-count", "200"));

    List<Path> written = files.write();

    assertThat(written.get(0)).isEqualTo(Repository.root().resolve("docker-compose.yml"));
    JsonNode added = Json.read(Files.readString(written.get(1)), JsonNode.class);
    JsonNode member = added.at("/services/n2");
    assertThat(member.at("/restart").asText()).isEqualTo("no");
    assertThat(member.at("/environment/LEASEHOLD_SNAPSHOT_COUNT").asText()).isEqualTo("200");
    assertThat(member.at("/labels").get(ComposeFiles.OWNER_LABEL).asText())
        .isEqualTo(RunTag.current());
    ContainerCluster.Places places = files.places().get("n2");
    assertThat(member.at("/ports/0").asText()).isEqualTo(places.metrics() + ":2381");
    assertThat(files.asked()).containsEntry("LEASEHOLD_BIND", places.client().host());
  }

  /** The files themselves say at which ports clients are served. */
  @Test
  void clientPortsMatchTheRepositorysComposeFiles() throws Exception {
    ClusterPlan five = ClusterPlan.of(home, ServerProgram.LEASEHOLD).withSize(5);
    String published =
        Files.readString(Repository.root().resolve("docker-compose.yml"))
            + Files.readString(Repository.root().resolve("deploy/docker-compose.5.yml"));

    assertThat(new ComposeFiles(five).places()).hasSize(5);
    for (ContainerCluster.Places each : new ComposeFiles(five).places().values()) {
      assertThat(published).contains("}:" + each.client().port() + ":2379\"");
    }
    assertThat(ComposeFiles.reasonMissing(five)).isNull();
    assertThat(ComposeFiles.reasonMissing(five.withSize(4))).contains("3 and for 5");
  }

  @Test
  void aReconnectedMemberGetsAnAddressTheEngineNeverAssigns() {
    ComposeFiles files = new ComposeFiles(ClusterPlan.of(home, ServerProgram.LEASEHOLD));

    assertThat(IntStream.range(0, 1000).mapToObj(files::address).distinct())
        .hasSize(127)
        .allSatisfy(
            address ->
                assertThat(Integer.parseInt(address.substring(address.lastIndexOf('.') + 1)))
                    .isBetween(128, 254));
  }

  @Test
  void unroutablePacketsAreReadFromKernelCounters() {
    String page =
        """
        Ip: Forwarding DefaultTTL OutRequests OutNoRoutes ReasmTimeout
        Ip: 1 64 4096 17 0
        Icmp: InMsgs OutMsgs
        Icmp: 5 6
        """;

    assertThat(KernelCounters.unroutable(page)).isEqualTo(17);
    assertThatThrownBy(() -> KernelCounters.unroutable("Ip: Forwarding\nIp: 1\n"))
        .isInstanceOf(HarnessException.class)
        .hasMessageContaining("OutNoRoutes");
  }
}

package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests the files that secure a cluster in containers: certificates, and users that are added
 * before clients connect.
 */
final class ClosedClusterFilesTest {
  private static final YAMLMapper YAML = new YAMLMapper();

  private static JsonNode services(String file) throws IOException {
    return YAML.readTree(SourceTree.text(file)).path("services");
  }

  private static Job job() {
    return new Manifests(SourceTree.text("deploy/kubernetes/users.yaml")).all(Job.class).get(0);
  }

  @Test
  void composeClientsWaitUntilAuthIsEnabled() throws IOException {
    assertThat(services("docker-compose.yml").at("/secured/depends_on/users/condition").asText())
        .isEqualTo("service_completed_successfully");
    JsonNode shared = services("deploy/secured.yml");
    assertThat(shared.at("/users/command/0").asText()).contains("auth enable");
    assertThat(shared.at("/certificates/command/0").asText()).contains("root app");
  }

  @Test
  void kubernetesGetsTheSameUsers() throws IOException {
    Container container = job().getSpec().getTemplate().getSpec().getContainers().get(0);
    String ofCompose = services("deploy/secured.yml").at("/users/command/0").asText();
    assertThat(container.getCommand()).containsExactly("sh", "-euc", ofCompose.replace("$$", "$"));
    assertThat(SourceTree.text("deploy/kubernetes/kustomization.yaml")).contains("- users.yaml");
  }

  /** Or clients would be sent to it. */
  @Test
  void userSetupPodLacksTheMemberLabel() {
    Map<String, String> labels = job().getSpec().getTemplate().getMetadata().getLabels();
    assertThat(labels).isNotEmpty().doesNotContainKey("app.kubernetes.io/name");
  }
}

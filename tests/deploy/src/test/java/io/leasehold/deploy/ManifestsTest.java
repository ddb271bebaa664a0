package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonMappingException;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the manifests against Kubernetes' own types, and against each other. */
final class ManifestsTest {
  private static final String FILE = "deploy/kubernetes/leasehold.yaml";

  /** The file, and the chart as it is without values of one's own: they say the same. */
  static Stream<Named<Manifests>> manifests() {
    return Stream.of(
        Named.of("file", new Manifests(SourceTree.text(FILE))),
        Named.of("chart", Chart.rendered()));
  }

  @Test
  void fieldThatKubernetesDoesNotKnowIsRefused() {
    assertThatThrownBy(() -> new Manifests(SourceTree.text(FILE).replace("replicas:", "replica:")))
        .hasMessageContaining("replica")
        .hasCauseInstanceOf(JsonMappingException.class);
  }

  @ParameterizedTest
  @MethodSource("manifests")
  void everySelectorMatchesTheMembers(Manifests manifests) {
    Map<String, String> labels =
        manifests.members().getSpec().getTemplate().getMetadata().getLabels();
    List<Map<String, String>> selectors = new ArrayList<>();
    manifests.all(Service.class).forEach(service -> selectors.add(service.getSpec().getSelector()));
    manifests
        .all(PodDisruptionBudget.class)
        .forEach(budget -> selectors.add(budget.getSpec().getSelector().getMatchLabels()));
    manifests
        .all(NetworkPolicy.class)
        .forEach(policy -> selectors.add(policy.getSpec().getPodSelector().getMatchLabels()));
    selectors.add(manifests.members().getSpec().getSelector().getMatchLabels());
    assertThat(selectors)
        .hasSize(5)
        .allSatisfy(
            selector ->
                assertThat(labels.entrySet()).containsAll(selector.entrySet()).isNotEmpty());
  }

  @ParameterizedTest
  @MethodSource("manifests")
  void initialClusterNamesEveryMemberByTheNameThatTheHeadlessServiceGivesIt(Manifests manifests) {
    Service headless =
        manifests.all(Service.class).stream()
            .filter(service -> "None".equals(service.getSpec().getClusterIP()))
            .findFirst()
            .orElseThrow();
    String service = headless.getMetadata().getName();
    assertThat(manifests.members().getSpec().getServiceName()).isEqualTo(service);
    assertThat(headless.getSpec().getPublishNotReadyAddresses()).isTrue();

    String set = manifests.members().getMetadata().getName();
    assertThat(manifests.variable("LEASEHOLD_INITIAL_CLUSTER"))
        .isEqualTo(
            IntStream.range(0, manifests.members().getSpec().getReplicas())
                .mapToObj(n -> set + "-" + n)
                .map(name -> name + "=http://" + name + "." + service + ":2380")
                .collect(Collectors.joining(",")));
    assertThat(manifests.variable("LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS"))
        .isEqualTo("http://$(POD_NAME)." + service + ":2380");
    // An environment variable can refer only to those defined before it.
    assertThat(manifests.member().getEnv().get(0).getName()).isEqualTo("POD_NAME");
  }

  @ParameterizedTest
  @MethodSource("manifests")
  void membersReplaceThemselvesAndAdvertiseNamesThatResolveInOtherNamespaces(Manifests manifests) {
    assertThat(manifests.variable("LEASEHOLD_AUTO_REPLACE_MEMBER")).isEqualTo("true");
    assertThat(manifests.variable("LEASEHOLD_ADVERTISE_CLIENT_URLS"))
        .isIn(
            "http://$(POD_NAME).leasehold.$(POD_NAMESPACE).svc:2379",
            "http://$(POD_NAME).leasehold.locks.svc:2379");
  }

  @ParameterizedTest
  @MethodSource("manifests")
  void theRolloutGuardIsTheChartsAndSelectsTheMembers(Manifests manifests) {
    Manifests guard = new Manifests(SourceTree.text("deploy/kubernetes/rollout-guard.yaml"));
    assertThat(guard.admission.get(0)).isEqualTo(Chart.rendered().admission.get(0));
    assertThat(Chart.rendered().admission).as("the guard of TLS").contains(guard.admission.get(2));
    assertThat(guard.admission.get(1).at("/paramRef/selector/matchLabels").properties())
        .singleElement()
        .satisfies(
            label ->
                assertThat(manifests.members().getMetadata().getLabels())
                    .containsEntry(label.getKey(), label.getValue().asText()));
  }

  /** What {@code kustomization.yaml} lays over the members has to replace each URL of theirs. */
  @Test
  void tlsManifestOverridesEveryHttpUrlWithHttps() {
    Manifests others = new Manifests(SourceTree.text(FILE));
    Manifests secured = new Manifests(SourceTree.text("deploy/kubernetes/tls.yaml"));
    assertThat(secured.members().getMetadata().getName())
        .isEqualTo(others.members().getMetadata().getName());
    assertThat(secured.member().getEnv().get(0).getName()).isEqualTo("POD_NAME");
    for (EnvVar plain : others.member().getEnv()) {
      if (plain.getValue() != null && plain.getValue().contains("http://")) {
        assertThat(secured.variable(plain.getName()))
            .isEqualTo(plain.getValue().replace("http://", "https://"));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("manifests")
  void portsAreReferredToByNamesThatExist(Manifests manifests) {
    Set<String> names =
        manifests.member().getPorts().stream()
            .map(ContainerPort::getName)
            .collect(Collectors.toSet());
    Set<String> used = new HashSet<>();
    manifests
        .all(Service.class)
        .forEach(
            service ->
                service
                    .getSpec()
                    .getPorts()
                    .forEach(port -> used.add(port.getTargetPort().getStrVal())));
    manifests
        .all(NetworkPolicy.class)
        .forEach(
            policy ->
                policy
                    .getSpec()
                    .getIngress()
                    .forEach(
                        rule ->
                            rule.getPorts().forEach(port -> used.add(port.getPort().getStrVal()))));
    Stream.of(
            manifests.member().getStartupProbe(),
            manifests.member().getLivenessProbe(),
            manifests.member().getReadinessProbe())
        .map(Probe::getHttpGet)
        .forEach(get -> used.add(get.getPort().getStrVal()));
    assertThat(used).isEqualTo(names);
  }

  @ParameterizedTest
  @MethodSource("manifests")
  void podsStartInParallelAndAreDisruptedOneAtATime(Manifests manifests) {
    assertThat(manifests.members().getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
    assertThat(manifests.members().getSpec().getUpdateStrategy().getType())
        .isEqualTo("RollingUpdate");
    assertThat(manifests.members().getSpec().getMinReadySeconds())
        .as("a rollout waits for the JVM's cache of addresses")
        .isEqualTo(30);
    assertThat(
            manifests
                .all(PodDisruptionBudget.class)
                .get(0)
                .getSpec()
                .getMaxUnavailable()
                .getIntVal())
        .isEqualTo(1);
    // Main allows itself 15 s.
    assertThat(
            manifests
                .members()
                .getSpec()
                .getTemplate()
                .getSpec()
                .getTerminationGracePeriodSeconds())
        .isGreaterThan(15);
  }

  @ParameterizedTest
  @MethodSource("manifests")
  void serviceLinksAreDisabled(Manifests manifests) {
    assertThat(manifests.members().getSpec().getTemplate().getSpec().getEnableServiceLinks())
        .isFalse();
  }

  @ParameterizedTest
  @MethodSource("manifests")
  void mountsMatchVolumesAndRootFilesystemIsReadOnly(Manifests manifests) {
    Set<String> volumes = new HashSet<>();
    manifests
        .members()
        .getSpec()
        .getTemplate()
        .getSpec()
        .getVolumes()
        .forEach(volume -> volumes.add(volume.getName()));
    manifests
        .members()
        .getSpec()
        .getVolumeClaimTemplates()
        .forEach(claim -> volumes.add(claim.getMetadata().getName()));
    assertThat(manifests.member().getVolumeMounts().stream().map(VolumeMount::getName))
        .containsExactlyInAnyOrderElementsOf(volumes);
    assertThat(manifests.member().getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
    assertThat(
            manifests
                .members()
                .getSpec()
                .getTemplate()
                .getSpec()
                .getSecurityContext()
                .getRunAsNonRoot())
        .isTrue();
  }

  @ParameterizedTest
  @MethodSource("manifests")
  void onlyTheReadinessProbeUsesReadyz(Manifests manifests) {
    assertThat(manifests.member().getLivenessProbe().getHttpGet().getPath()).isEqualTo("/livez");
    assertThat(manifests.member().getStartupProbe().getHttpGet().getPath()).isEqualTo("/livez");
    assertThat(manifests.member().getReadinessProbe().getHttpGet().getPath()).isEqualTo("/readyz");
  }
}

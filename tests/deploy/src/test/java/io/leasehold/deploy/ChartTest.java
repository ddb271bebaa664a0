package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.LintResult;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the effect of the Helm chart's values; {@link ManifestsTest} covers the defaults. */
final class ChartTest {
  @Test
  void chartPassesHelmLint() {
    LintResult result = Chart.lint();
    assertThat(result.isFailed()).as(result.getMessages().toString()).isFalse();
    assertThat(result.getMessages()).noneMatch(message -> message.contains("[WARNING]"));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void everyMemberIsInTheInitialClusterAndOneMayBeEvictedAtATime(int size) {
    Manifests manifests = Chart.rendered("replicas", size);
    assertThat(manifests.members().getSpec().getReplicas()).isEqualTo(size);
    assertThat(manifests.variable("LEASEHOLD_INITIAL_CLUSTER").split(","))
        .hasSize(size)
        .endsWith(
            "leasehold-" + (size - 1) + "=http://leasehold-" + (size - 1) + ".leasehold:2380");
    assertThat(
            manifests
                .all(PodDisruptionBudget.class)
                .get(0)
                .getSpec()
                .getMaxUnavailable()
                .getIntVal())
        .isEqualTo(1);
  }

  @Test
  void invalidValuesAreRejected() {
    assertThatThrownBy(() -> Chart.rendered("replicas", 4)).hasMessageContaining("replicas");
    assertThatThrownBy(() -> Chart.rendered("replica", 3)).hasMessageContaining("replica");
    assertThatThrownBy(() -> Chart.rendered("tls.enabled", true))
        .hasMessageContaining("tls.secretName");
    assertThatThrownBy(() -> Chart.rendered("auth.enabled", true))
        .hasMessageContaining("auth.rootPasswordSecret");
  }

  @Test
  void onlyTheGuardThatHoldsNeedsClusterWideRights() {
    assertThat(Chart.rendered("rolloutGuard", "check").admission).isEmpty();
    assertThat(Chart.rendered("rolloutGuard", "none").admission).isEmpty();
  }

  @Test
  void membersHavePodAntiAffinity() {
    PodAntiAffinity required = antiAffinity(Chart.rendered());
    assertThat(required.getRequiredDuringSchedulingIgnoredDuringExecution())
        .extracting(PodAffinityTerm::getTopologyKey)
        .containsExactly("kubernetes.io/hostname");
    PodAntiAffinity preferred = antiAffinity(Chart.rendered("antiAffinity", "preferred"));
    assertThat(preferred.getRequiredDuringSchedulingIgnoredDuringExecution()).isEmpty();
    assertThat(preferred.getPreferredDuringSchedulingIgnoredDuringExecution()).hasSize(2);
  }

  private static PodAntiAffinity antiAffinity(Manifests manifests) {
    return pod(manifests).getAffinity().getPodAntiAffinity();
  }

  private static PodSpec pod(Manifests manifests) {
    return manifests.members().getSpec().getTemplate().getSpec();
  }

  @Test
  void terminationGracePeriodCoversPreStopAndShutdown() {
    Manifests manifests = Chart.rendered("preStopSeconds", 7);
    assertThat(manifests.member().getLifecycle().getPreStop().getExec().getCommand())
        .containsExactly("sleep", "7");
    // Main allows itself 15 s.
    assertThat(pod(manifests).getTerminationGracePeriodSeconds()).isGreaterThanOrEqualTo(7 + 15);
  }

  @Test
  void tlsIsEnabledOnBothPortsWithEtcdsFlags() {
    Manifests manifests =
        Chart.rendered(
            "tls.enabled", true, "tls.secretName", "ours", "tls.peer.secretName", "members");
    assertThat(manifests.variable("LEASEHOLD_LISTEN_CLIENT_URLS"))
        .isEqualTo("https://0.0.0.0:2379");
    assertThat(manifests.variable("LEASEHOLD_ADVERTISE_CLIENT_URLS")).startsWith("https://");
    assertThat(manifests.variable("LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS")).startsWith("https://");
    assertThat(manifests.variable("LEASEHOLD_INITIAL_CLUSTER")).doesNotContain("http://");
    assertThat(manifests.variable("LEASEHOLD_CERT_FILE")).isEqualTo("/tls/client/tls.crt");
    assertThat(manifests.variable("LEASEHOLD_PEER_TRUSTED_CA_FILE")).isEqualTo("/tls/peer/ca.crt");
    assertThat(manifests.variable("LEASEHOLD_PEER_CLIENT_CERT_AUTH")).isEqualTo("true");
    // A member that is given an authority for clients asks them for certificates.
    assertThat(variables(manifests)).doesNotContain("LEASEHOLD_TRUSTED_CA_FILE");
    assertThat(secrets(pod(manifests))).containsExactlyInAnyOrder("ours", "members");
    assertMounted(manifests.member(), pod(manifests));
  }

  @Test
  void clientCertAuthRequiresCertificatesAndGivesLeasectlOne() {
    assertThatThrownBy(
            () ->
                Chart.rendered(
                    "tls.enabled", true, "tls.secretName", "ours", "tls.clientCertAuth", true))
        .hasMessageContaining("would open the peer port");
    Manifests manifests =
        Chart.rendered(
            "tls.enabled",
            true,
            "tls.secretName",
            "ours",
            "tls.clientCertAuth",
            true,
            "settings.peer-cert-allowed-cn",
            "leasehold");
    assertThat(manifests.variable("LEASEHOLD_TRUSTED_CA_FILE")).isEqualTo("/tls/client/ca.crt");
    assertThat(manifests.variable("LEASEHOLD_CLIENT_CERT_AUTH")).isEqualTo("true");
    assertThat(manifests.variable("LEASECTL_CERT")).isEqualTo("/tls/client/tls.crt");
    assertThat(secrets(pod(manifests))).containsOnly("ours");
  }

  @Test
  void certManagerMakesACertificateForEveryNameOfEveryMember() {
    Manifests manifests = Chart.rendered("tls.enabled", true, "tls.issuerRef.name", "ca");
    Certificate certificate = manifests.all(Certificate.class).get(0);
    assertThat(certificate.getSpec().getDnsNames())
        .contains("leasehold", "leasehold-client", "leasehold-2.leasehold")
        .contains(
            manifests
                .variable("LEASEHOLD_ADVERTISE_CLIENT_URLS")
                .replace("https://$(POD_NAME)", "leasehold-2")
                .replace(":2379", ""));
    assertThat(secrets(pod(manifests))).containsOnly(certificate.getSpec().getSecretName());
    assertThat(manifests.variable("LEASEHOLD_PEER_CERT_ALLOWED_CN"))
        .isEqualTo(certificate.getSpec().getCommonName());
  }

  @Test
  void aJobEnablesAuthentication() {
    Manifests manifests =
        Chart.rendered("auth.enabled", true, "auth.rootPasswordSecret", "pw", "auth.token", "jwt");
    assertThat(manifests.variable("LEASEHOLD_AUTH_TOKEN")).isEqualTo("jwt");
    PodSpec job = manifests.all(Job.class).get(0).getSpec().getTemplate().getSpec();
    assertThat(job.getContainers().get(0).getCommand().get(2)).contains("leasectl auth enable");
    assertThat(secrets(job)).containsExactly("pw");
    assertMounted(job.getContainers().get(0), job);
  }

  @Test
  void furtherSettingsAreHandedOnUnchanged() {
    Manifests manifests =
        Chart.rendered(
            "settings.quota-backend-bytes", 4_294_967_296L, "settings.log-level", "debug");
    assertThat(manifests.variable("LEASEHOLD_QUOTA_BACKEND_BYTES")).isEqualTo("4294967296");
    assertThat(manifests.variable("LEASEHOLD_LOG_LEVEL")).isEqualTo("debug");
  }

  @Test
  void prometheusOperatorFindsTheMetricsPort() {
    Manifests manifests =
        Chart.rendered("serviceMonitor.enabled", true, "networkPolicy.scrapers", "all");
    ServiceMonitor monitor = manifests.all(ServiceMonitor.class).get(0);
    String port = monitor.getSpec().getEndpoints().get(0).getPort();
    assertThat(manifests.all(Service.class))
        .filteredOn(
            service ->
                service
                    .getMetadata()
                    .getLabels()
                    .entrySet()
                    .containsAll(monitor.getSpec().getSelector().getMatchLabels().entrySet()))
        .filteredOn(
            service ->
                service.getSpec().getPorts().stream().anyMatch(one -> one.getName().equals(port)))
        .hasSize(1);
  }

  @Test
  void thePageInstallsTheImageThatItPushes() {
    List<String> commands =
        SourceTree.text("docs/run/kubernetes.md").lines().map(String::strip).toList();
    String install = commands.stream().filter(line -> line.contains("--set ")).findFirst().get();
    String value =
        install.substring(install.indexOf("--set ") + "--set ".length()).split(" ", 2)[0];
    Manifests manifests = Chart.rendered(value.split("=", 2)[0], value.split("=", 2)[1]);
    assertThat(commands).contains("docker push " + manifests.member().getImage());
    assertThat(commands)
        .anyMatch(
            line -> line.endsWith("statefulset/" + manifests.members().getMetadata().getName()));
  }

  private static List<String> variables(Manifests manifests) {
    return manifests.member().getEnv().stream().map(variable -> variable.getName()).toList();
  }

  private static Set<String> secrets(PodSpec pod) {
    return pod.getVolumes().stream()
        .filter(volume -> volume.getSecret() != null)
        .map(volume -> volume.getSecret().getSecretName())
        .collect(Collectors.toSet());
  }

  private static void assertMounted(Container container, PodSpec pod) {
    assertThat(container.getVolumeMounts().stream().map(VolumeMount::getName))
        .containsAll(pod.getVolumes().stream().map(Volume::getName).toList());
  }
}

package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.Distribution;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the chart with Helm, a real API server and its controllers, and a {@link StubKubelet}. */
@Tag("long")
@Timeout(900)
@EnabledOnOs(value = OS.LINUX, disabledReason = "the pods listen on several loopback addresses")
final class ChartIT extends ChartFixture {
  @Test
  void anInstallationWaitsForItsLastPodAndMendsALostVolume() throws Exception {
    kubelet.down.add("leasehold-2");
    helm(Chart.DIRECTORY);
    awaitLog(
        "leasehold-0", "3 members must be up to bootstrap the cluster; waiting for leasehold-2");
    awaitLog(
        "leasehold-1", "3 members must be up to bootstrap the cluster; waiting for leasehold-2");
    kubelet.down.clear();
    awaitRollout(3);
    leasectl("put key kept");
    assertThat(kubelet.logs("leasehold-")).doesNotContain("has lost its data");

    loseVolume("leasehold-0");
    assertServes(3);
  }

  @Test
  void anUpgradeWithoutAnInstalledGuardIsRefusedWhileAMemberIsDown() throws Exception {
    helm(Chart.DIRECTORY, "rolloutGuard", "none");
    awaitRollout(3);
    leasectl("put key kept");

    fail("leasehold-0");
    assertThatThrownBy(() -> helm(Chart.DIRECTORY)).hasMessageContaining("only 2 of 3 members");
    kubelet.down.clear();
    awaitRollout(3);
    helm(Chart.DIRECTORY);
    awaitRollout(3);
    loseVolume("leasehold-1");
    assertServes(3);
  }

  @Test
  void aRolloutIsHeldWhileAMemberIsDown() throws Exception {
    install();
    fail("leasehold-0");
    helm(Chart.DIRECTORY, "settings.snapshot-count", 5000);
    awaitEvent("another member of Leasehold is not ready");
    assertThat(stoppedPods()).isEmpty();

    // The member may need the new settings in order to start.
    kubelet.send("DELETE", "pods/leasehold-0", "");
    await("the pod is updated", () -> kubelet.get(SET).at("/status/updatedReplicas").asInt() == 1);
    assertThat(stoppedPods()).isEmpty();
    kubelet.down.clear();
    resumeHeldRollout();
    awaitRollout(3);
    assertServes(3);

    fail("leasehold-0");
    helm(Chart.DIRECTORY, "rolloutGuard", "none");
    await("without the guard, a second member stops", () -> readyPods() < 2);
  }

  @Test
  void helmGrowsTheClusterToFiveAndShrinksItAgain() throws Exception {
    install();
    helm(Chart.DIRECTORY, "replicas", 5);
    awaitRollout(5);
    assertServes(5);
    // Until all are available, the guard rejects restarts, and the controller may pause for long.
    await("all are available", () -> kubelet.get(SET).at("/status/availableReplicas").asInt() == 5);

    kubelet.send("PATCH", SET, "{\"spec\": {\"replicas\": 3}}");
    awaitEvent("still a member of Leasehold");
    helm(Chart.DIRECTORY, "replicas", 3);
    awaitRollout(3);
    assertServes(3);

    assertThatThrownBy(() -> helm(Chart.DIRECTORY, "replicas", 5))
        .hasMessageContaining("kubectl -n locks delete pvc data-leasehold-3 data-leasehold-4");
  }

  @Test
  void helmFailsUnlessAuthenticationIsOn() {
    createRootPassword();
    shell(
        """
        kubectl create quota all --hard=pods=1,requests.cpu=4,requests.memory=4Gi,limits.cpu=8,limits.memory=4Gi
        kubectl wait --for=jsonpath='{.status.used.pods}'=0 --timeout=2m quota/all
        """);
    String install = INSTALL + "--set replicas=1,resources.limits.cpu=4" + AUTH;
    assertThatThrownBy(() -> shell(install + "--timeout 10s"))
        .hasMessageContaining("failed post-install");
    awaitEvent("exceeded quota");

    shell(
        """
        kubectl delete jobs --all
        helm uninstall leasehold --wait
        kubectl patch quota all -p '{"spec": {"hard": {"pods": 3}}}'
        """);
    shell(install + "--wait");
    assertNeedsLogin();
    leasectl("put key kept");
  }

  @Test
  void helmUpgradesTheLastReleaseWithItsValues() {
    installLastRelease("helm install leasehold \"$FORMER_CHART\"" + AUTH);
    assertThatThrownBy(() -> shell(UPGRADE)).hasMessageContaining("networkPolicy.clients must say");
    shell(UPGRADE + "--set networkPolicy.clients=all,networkPolicy.scrapers=all");
    awaitRollout(3);
    assertNeedsLogin();
    assertServes(3);
  }

  @Test
  void kubectlAppliesTheTemplatesOverThoseOfTheLastRelease() {
    String apply = "helm template leasehold %s" + AUTH + "| kubectl apply -f -";
    // Unlike Helm, kubectl does not wait for the job that enables authentication.
    installLastRelease(
        apply.formatted("\"$FORMER_CHART\"") + "\n" + code("kubernetes.md", "component=auth"));
    String chart = "\"$CHART\"" + REQUIRED;
    shell(apply.formatted(chart));
    shell(apply.formatted(chart + "--set jobs.podLabels.changed=yes"));
    follow("kubernetes.md", "component=auth");
    awaitRollout(3);
    assertNeedsLogin();
    assertServes(3);

    assertThatThrownBy(() -> shell(apply.formatted(chart + TLS)))
        .hasMessageContaining("first roll out TLS together with tls-migration");
  }

  @Test
  void tlsIsTurnedOnInTwoRolloutsAndNeverDirectly() {
    install();
    createCertificate();
    assertThatThrownBy(() -> shell(UPGRADE + TLS))
        .hasMessageContaining("--set settings.tls-migration=true");
    follow("kubernetes.md", "tls-migration=true");
    assertThat(leasectl("get key")).endsWith("kept\n");
    follow("kubernetes.md", "tls-migration=false");
    connectWithTls();
    assertServes(3);
    assertThatThrownBy(() -> shell(UPGRADE + "--set tls.enabled=false"))
        .hasMessageContaining("--set settings.tls-migration=true");
  }

  @Test
  void aTlsMigrationCannotEndBeforeItsRollout() {
    kubelet.down.addAll(List.of("leasehold-0", "leasehold-1", "leasehold-2"));
    shell(INSTALL);
    shell("kubectl wait --for=jsonpath='{.status.replicas}'=3 statefulset/leasehold");
    shell(UPGRADE + TLS + "--set settings.tls-migration=true");
    await(
        "the rollout begins", () -> kubelet.get(SET).at("/status/observedGeneration").asInt() == 2);
    assertThatThrownBy(() -> shell(UPGRADE + "--set settings.tls-migration=false"))
        .hasMessageContaining("keep settings.tls-migration");
    assertThatThrownBy(
            () ->
                shell(
                    "helm template leasehold \"$CHART\""
                        + REQUIRED
                        + TLS
                        + "| kubectl apply --server-side --field-manager=helm -f -"))
        .hasMessageContaining("keep tls-migration");
  }

  private void installLastRelease(String command) {
    assumeTrue(
        Files.isDirectory(Distribution.FORMER),
        "the last release is not built (tools/former-release)");
    createRootPassword();
    shell(command);
    awaitRollout(3);
    assertNeedsLogin();
    leasectl("put key kept");
  }

  private void loseVolume(String pod) throws Exception {
    kubelet.send("DELETE", "persistentvolumeclaims/data-" + pod, "");
    kubelet.send("DELETE", "pods/" + pod, "");
    awaitLog(pod, "has lost its data");
    awaitLog(pod, "is a voter again");
    awaitRollout(3);
  }

  /** Ends the controller's pause after the guard's rejections, as kubernetes.md says. */
  private void resumeHeldRollout() throws Exception {
    await("all pods have been ready for 10 seconds", () -> membersReadyFor(10) == 3);
    follow("kubernetes.md", "kubectl annotate");
    assertThat(kubelet.get(SET).at("/metadata/annotations").has("retry")).isTrue();
  }

  /**
   * Counts the members that have been ready for some seconds. It asks the pods, because a
   * controller that pauses does not update {@code availableReplicas}.
   */
  private long membersReadyFor(int seconds) throws Exception {
    Instant since = Instant.now().minusSeconds(seconds);
    return kubelet
        .get("pods?labelSelector=statefulset.kubernetes.io/pod-name")
        .path("items")
        .valueStream()
        .flatMap(pod -> pod.at("/status/conditions").valueStream())
        .filter(condition -> condition.path("type").asText().equals("Ready"))
        .filter(ready -> ready.path("status").asText().equals("True"))
        .filter(ready -> Instant.parse(ready.path("lastTransitionTime").asText()).isBefore(since))
        .count();
  }

  /** Returns the controller's reports of pods that it has deleted. */
  private List<String> stoppedPods() throws Exception {
    return kubelet.get("events?fieldSelector=reason=SuccessfulDelete").findValuesAsText("message");
  }
}

package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.UpgradeCommand;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.KubeApiServer;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests the chart with Helm, a real API server and its controllers, and a {@link StubKubelet}. */
@Tag("long")
@Timeout(900)
@EnabledOnOs(value = OS.LINUX, disabledReason = "the pods listen on several loopback addresses")
final class ChartIT {
  private static final Duration SOON = Duration.ofMinutes(4);
  private static final Duration SYNC_PERIOD = Duration.ofMillis(500);
  private static final String NAMESPACE = "locks";
  private static final String SET = "statefulsets/leasehold";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path home;

  @AutoClose private StubKubelet kubelet;

  @SuppressWarnings("UnusedVariable") // JUnit closes it
  @AutoClose
  private ChildProcess controllers;

  @AutoClose private KubeApiServer api;
  @AutoClose private LoopbackCluster store;

  @BeforeEach
  void startKubernetes() throws IOException {
    KubeApiServer.assumeInstalled();
    TlsFixtures tls = new TlsFixtures(home.resolve("tls"));
    store =
        LoopbackCluster.startSecured(
            Server.LEASEHOLD, home.resolve("store"), "256m", 1, tls.client(), tls.flags());
    api = new KubeApiServer(home, store, tls);
    controllers =
        api.controllerManager(
            "--leader-elect=false",
            "--use-service-account-credentials",
            "--controllers=statefulset,job,pvc-protection");
    kubelet = new StubKubelet(api, NAMESPACE, home);
  }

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
  void anUpgradeFromRelease02IsRefusedWhileAMemberIsDown() throws Exception {
    assumeTrue(
        Files.isDirectory(Distribution.RELEASE_0_2),
        "release 0.2 is not built (tools/former-release --all)");
    helm(Distribution.RELEASE_0_2.resolve("deploy/helm/leasehold"));
    awaitRollout(3);
    leasectl("put key kept");

    fail("leasehold-0");
    assertThatThrownBy(() -> helm(Chart.DIRECTORY)).hasMessageContaining("only 2 of 3 members");
    kubelet.down.clear();
    awaitRollout(3);
    helm(Chart.DIRECTORY);
    awaitRollout(3);
    awaitLog("leasehold-", "all members support cluster version");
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

    kubelet.send("PATCH", SET, "{\"spec\": {\"replicas\": 3}}");
    awaitEvent("still a member of Leasehold");
    helm(Chart.DIRECTORY, "replicas", 3);
    awaitRollout(3);
    assertServes(3);

    assertThatThrownBy(() -> helm(Chart.DIRECTORY, "replicas", 5))
        .hasMessageContaining("kubectl -n locks delete pvc data-leasehold-3 data-leasehold-4");
  }

  private void install() {
    helm(Chart.DIRECTORY);
    awaitRollout(3);
    leasectl("put key kept");
  }

  /** Runs {@code helm upgrade --install}, with names and values by turns. */
  private void helm(Path chart, Object... values) {
    UpgradeCommand upgrade =
        new Helm(chart)
            .upgrade()
            .install()
            .resetValues()
            .withName("leasehold")
            .withNamespace(NAMESPACE)
            .createNamespace()
            .withTimeout((int) SOON.toSeconds())
            .withKubeConfig(api.kubeconfig());
    for (int i = 0; i < values.length; i += 2) {
      upgrade.set((String) values[i], values[i + 1]);
    }
    // It waits for the pod of a hook.
    CompletableFuture<?> ended = CompletableFuture.supplyAsync(upgrade::call);
    await("Helm ends", ended::isDone);
    ended.join();
  }

  private void fail(String pod) {
    kubelet.down.add(pod);
    await(pod + " is down", () -> readyPods() == 2);
  }

  private int readyPods() throws Exception {
    return kubelet.get(SET).at("/status/readyReplicas").asInt();
  }

  private void loseVolume(String pod) throws Exception {
    kubelet.send("DELETE", "persistentvolumeclaims/data-" + pod, "");
    kubelet.send("DELETE", "pods/" + pod, "");
    awaitLog(pod, "has lost its data");
    awaitLog(pod, "is a voter again");
    awaitRollout(3);
  }

  /** Checks, from another namespace, that all members vote and serve at their advertised URLs. */
  private void assertServes(int members) {
    String output = leasectl("member list", "endpoint health --cluster", "get key");
    assertThat(output.lines().filter(line -> line.contains(", started, ")))
        .hasSize(members)
        .allMatch(member -> member.endsWith(".locks.svc:2379, false"));
    assertThat(output).doesNotContain("unstarted").endsWith("kept\n");
  }

  private String leasectl(String... commands) {
    String prefix =
        "leasectl --command-timeout=60s --endpoints=leasehold-0.leasehold.locks.svc:2379 ";
    List<String> lines = List.of(commands).stream().map(command -> prefix + command).toList();
    try (ChildProcess process = kubelet.startElsewhere(String.join("\n", lines))) {
      await("leasectl ends", () -> !process.isRunning());
      assertThat(process.awaitExit()).as(process.output()).isZero();
      return process.output();
    }
  }

  /** Returns the controller's reports of pods that it has deleted. */
  private List<String> stoppedPods() throws Exception {
    return kubelet.get("events?fieldSelector=reason=SuccessfulDelete").findValuesAsText("message");
  }

  private void awaitRollout(int members) {
    await(
        members + " members are updated and ready",
        () -> {
          JsonNode set = kubelet.get(SET);
          JsonNode status = set.path("status");
          if (status.path("availableReplicas").asInt() >= members) {
            // Ends the controller's pause after a rejection by the guard, as kubernetes.md says.
            kubelet.send(
                "PATCH",
                SET,
                "{\"metadata\": {\"annotations\": {\"retry\": \"" + Instant.now() + "\"}}}");
          }
          return status.path("observedGeneration").equals(set.at("/metadata/generation"))
              && List.of("replicas", "updatedReplicas", "readyReplicas").stream()
                  .allMatch(count -> status.path(count).asInt() == members);
        });
  }

  private void awaitEvent(String text) {
    await(text, () -> kubelet.get("events").toString().contains(text));
  }

  private void awaitLog(String pod, String text) {
    await(pod + " logs " + text, () -> kubelet.logs(pod).contains(text));
  }

  /** Runs the kubelet until a condition holds. */
  private void await(String what, Callable<Boolean> condition) {
    System.out.println(Instant.now() + " waiting until " + what);
    Conditions.await(
        what + "; see " + home.resolve("pods.log"),
        SOON,
        () -> {
          Conditions.letPass(SYNC_PERIOD);
          kubelet.sync();
          return condition.call();
        });
  }
}

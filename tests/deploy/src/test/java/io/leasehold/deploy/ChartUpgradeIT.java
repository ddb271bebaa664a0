package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.KubeApiServer;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which upgrades the chart rejects. The API server has no controllers, so no pod starts and
 * each hook times out.
 */
@Tag("long")
@Timeout(300)
final class ChartUpgradeIT {
  private static final String INSTALL = ChartFixture.INSTALL + "--timeout 1s ";
  private static final String UPGRADE = ChartFixture.UPGRADE + "--timeout 1s ";
  private static final String AUTH = ChartFixture.AUTH;
  private static final String HOOK_FAILED = "post-upgrade hooks failed";
  private static final String JOBS = "kubectl get jobs -o name";

  @TempDir static Path home;
  @AutoClose private static KubeApiServer api;
  @AutoClose private static LoopbackCluster store;

  private final String namespace = UUID.randomUUID().toString();

  @BeforeAll
  static void startApiServer() throws IOException {
    KubeApiServer.assumeInstalled();
    assumeTrue(
        HostPrograms.works("sh", "-c", "command -v helm && command -v kubectl && command -v etcd"),
        "helm, kubectl and etcd are not all installed");
    TlsFixtures tls = new TlsFixtures(home.resolve("tls"));
    store =
        LoopbackCluster.startSecured(
            Server.ETCD, home.resolve("store"), "256m", 1, tls.client(), tls.flags());
    api = new KubeApiServer(home, store, tls);
  }

  @BeforeEach
  void createNamespace() throws IOException {
    Files.writeString(
        home.resolve(namespace),
        Files.readString(api.kubeconfig())
            .replace("context: {", "context: {namespace: " + namespace + ", "));
    succeeds("kubectl create namespace " + namespace);
  }

  @Test
  void membersThatAFailedRevisionStartedStopOnlyOnPurpose() {
    succeeds(INSTALL + AUTH + "--set mode=stopped");
    fails(UPGRADE + "--set mode=running", HOOK_FAILED);
    fails(UPGRADE + "--set podLabels.a=b", "drop mode=running.", "dropFailedValues=2");
    succeeds(UPGRADE + "--set dropFailedValues=2");

    // Helm reuses dropFailedValues too, which must not cover the next failure.
    fails(UPGRADE + "--set mode=running", HOOK_FAILED);
    fails(UPGRADE, "dropFailedValues=4");
  }

  @Test
  void authenticationOfAFailedRevisionMustBeRepeated() {
    succeeds(INSTALL);
    fails(UPGRADE + AUTH, HOOK_FAILED);
    String limit = "--set jobs.resources.limits.cpu=";
    fails(UPGRADE + limit + "200m", "drop auth.enabled=true.");
    fails(UPGRADE + AUTH + limit + "200m", HOOK_FAILED);
    fails(UPGRADE, "drop auth.enabled=true.", "--revision 3");
    // Other values of a failed revision may simply be taken back.
    succeeds(UPGRADE + AUTH + "--no-hooks");
    succeeds(UPGRADE + "--set auth.enabled=false");
  }

  @Test
  void aRollbackDropsTheValuesOfAFailedRevision() {
    succeeds(INSTALL);
    fails(UPGRADE + AUTH, HOOK_FAILED);
    succeeds("helm rollback leasehold 1");
    succeeds(UPGRADE + "--set preStopSeconds=4");
  }

  @Test
  void theTokenChangesOnlyInMaintenance() {
    succeeds(INSTALL);
    fails(UPGRADE + "--set clusterToken=other", "keep \"kubernetes\"");
    fails(UPGRADE + "--set clusterToken=other,mode=stopped", "keep \"kubernetes\"");
    succeeds(UPGRADE + "--set mode=stopped");
    succeeds(UPGRADE + "--set clusterToken=other,mode=maintenance");
    succeeds(UPGRADE + "--set mode=stopped");
    succeeds(UPGRADE + "--set mode=running");
  }

  @Test
  void anUpgradeWithoutATokenKeepsTheInstalledOne() {
    String open = " leasehold \"$CHART\" --timeout 1s --set networkPolicy.clients=all";
    String token = "kubectl get statefulset leasehold -o yaml";
    fails("helm install" + open, "clusterToken is required");
    succeeds(INSTALL + "--set clusterToken=first-token");
    succeeds("helm upgrade" + open);
    assertThat(succeeds(token)).contains("value: first-token");

    // The manual deletes the StatefulSet to grow the volumes.
    succeeds("kubectl delete statefulset leasehold");
    fails(UPGRADE, "clusterToken is required");
    succeeds("kubectl run leasehold-0 --image=none --env=LEASEHOLD_INITIAL_CLUSTER_TOKEN=of-pod");
    succeeds(UPGRADE);
    assertThat(succeeds(token)).contains("value: of-pod");
  }

  @Test
  void anOpenMetricsPortClosesOnlyOnPurpose() {
    succeeds(INSTALL + "--set networkPolicy.scrapers=all");
    fails(
        "helm upgrade leasehold \"$CHART\"" + ChartFixture.REQUIRED,
        "networkPolicy.scrapers must say");
    succeeds(UPGRADE + "--set-json 'networkPolicy.scrapers=[]'");
  }

  @Test
  void aTokenThatHasNotReachedAllPodsCanBeUndone() {
    succeeds(INSTALL + "--set clusterToken=stuck");
    succeeds("kubectl run leasehold-0 --image=none --env=LEASEHOLD_INITIAL_CLUSTER_TOKEN=first");
    fails(UPGRADE + "--set clusterToken=other", "another clusterToken");
    succeeds(UPGRADE + "--set clusterToken=first");
  }

  @Test
  void theManualCreatesAMissingAuthJobAndDeletesAnUnfinishedOne() {
    fails(INSTALL + AUTH + "--wait", "INSTALLATION FAILED");
    assertThat(succeeds(JOBS)).doesNotContain("leasehold-auth");
    fails(ChartFixture.code("kubernetes.md", "--timeout 15m").replace("15m", "1s"), HOOK_FAILED);
    assertThat(succeeds(JOBS)).contains("leasehold-auth");
    succeeds(ChartFixture.code("kubernetes.md", "helm uninstall"));
    assertThat(succeeds(JOBS)).doesNotContain("leasehold-auth");
  }

  private String succeeds(String script) {
    return run(script, 0);
  }

  private void fails(String script, String... messages) {
    assertThat(run(script, 1)).contains(messages);
  }

  private String run(String script, int status) {
    Map<String, String> variables =
        Map.of(
            "KUBECONFIG", home.resolve(namespace).toString(),
            "KUBECACHEDIR", home.resolve("kube-cache").toString(),
            "CHART", Chart.DIRECTORY.toString());
    try (ChildProcess process = ChildProcess.start(variables, List.of("sh", "-ec"), script)) {
      assertThat(process.awaitExit()).as("%s%n%s", script, process.output()).isEqualTo(status);
      return process.output();
    }
  }
}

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
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.KubeApiServer;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs Helm against a real API server, its controllers and a {@link StubKubelet}. */
abstract class ChartFixture {
  private static final Duration SOON = Duration.ofMinutes(4);
  private static final Duration SYNC_PERIOD = Duration.ofMillis(500);
  private static final String ENDPOINT = "leasehold-0.leasehold.locks.svc:2379";
  private static final String NAMESPACE = "locks";
  static final String SET = "statefulsets/leasehold";
  static final String REQUIRED = " --set clusterToken=kubernetes,networkPolicy.clients=all ";
  static final String INSTALL = "helm install leasehold \"$CHART\"" + REQUIRED;
  static final String UPGRADE = "helm upgrade leasehold \"$CHART\" --reuse-values ";
  static final String AUTH = " --set auth.enabled=true,auth.rootPasswordSecret=leasehold-root ";
  static final String TLS = " --set tls.enabled=true,tls.secretName=leasehold-tls ";

  /** The variables of {@link #leasectl}. */
  private final Map<String, String> client =
      new HashMap<>(Map.of("LEASECTL_COMMAND_TIMEOUT", "60s", "LEASECTL_ENDPOINTS", ENDPOINT));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path home;

  @AutoClose StubKubelet kubelet;

  @SuppressWarnings("UnusedVariable") // JUnit closes it
  @AutoClose
  private ChildProcess controllers;

  @AutoClose private KubeApiServer api;
  @AutoClose private LoopbackCluster store;

  @BeforeEach
  void startKubernetes() throws IOException, InterruptedException {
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
            "--controllers=statefulset,job,pvc-protection,resourcequota,garbagecollector");
    kubelet = new StubKubelet(api, NAMESPACE, home);
    String namespace =
        """
        {"metadata": {"name": "%s", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}
        """
            .formatted(NAMESPACE);
    assertThat(api.send("POST", "/api/v1/namespaces", namespace).statusCode()).isEqualTo(201);
    Files.writeString(
        home.resolve("kubeconfig"),
        Files.readString(api.kubeconfig())
            .replace("context: {", "context: {namespace: " + NAMESPACE + ", "));
  }

  /** Runs a script with helm, kubectl and leasectl, and returns its output. */
  String shell(String script) {
    assumeTrue(
        HostPrograms.works("sh", "-c", "command -v helm && command -v kubectl"),
        "helm and kubectl are not installed (conda-forge: kubernetes-helm, kubernetes-client)");
    Map<String, String> variables =
        Map.of(
            "KUBECONFIG", home.resolve("kubeconfig").toString(),
            "KUBECACHEDIR", home.resolve("kube-cache").toString(),
            "CHART", Chart.DIRECTORY.toString(),
            "FORMER_CHART", Distribution.FORMER.resolve("deploy/helm/leasehold").toString());
    return run(variables, script);
  }

  /** Runs the first block of code on a page of docs/run that contains a text. */
  String follow(String page, String text) {
    return shell(code(page, text));
  }

  /** Returns the block that {@link #follow} runs. */
  static String code(String page, String text) {
    String code =
        Stream.of(SourceTree.text("docs/run/" + page).split("\n\n", -1))
            .filter(block -> block.startsWith("    ") && block.contains(text))
            .findFirst()
            .orElseThrow();
    return code.stripIndent().replace("leasehold-chart-" + Packages.VERSION + ".tgz", "\"$CHART\"");
  }

  private String run(Map<String, String> variables, String script) {
    try (ChildProcess process = kubelet.startElsewhere(variables, script)) {
      await("this ends: " + script, () -> !process.isRunning());
      assertThat(process.awaitExit()).as(process.output()).isZero();
      return process.output();
    }
  }

  void createRootPassword() {
    shell(
        "echo 'se$cret word' >password; kubectl create secret generic leasehold-root --from-file=password");
  }

  /**
   * Checks that a client without a user is refused, and lets {@link #leasectl} log in from now on.
   */
  void assertNeedsLogin() {
    client.remove("LEASECTL_USER");
    assertThatThrownBy(() -> leasectl("get key")).hasMessageContaining("user name is empty");
    client.put("LEASECTL_USER", "root:se$cret word");
  }

  void createCertificate() {
    shell(
        """
        leasectl cert init
        leasectl cert member leasehold leasehold leasehold-client leasehold-{0,1,2}.leasehold{,.locks.svc}
        kubectl create secret generic leasehold-tls --from-file=ca.crt=certs/ca.pem \
          --from-file=tls.crt=certs/leasehold.pem --from-file=tls.key=certs/leasehold.key
        """);
  }

  void connectWithTls() {
    client.put("LEASECTL_ENDPOINTS", "https://" + ENDPOINT);
    client.put("LEASECTL_CACERT", "certs/ca.pem");
  }

  void install() {
    helm(Chart.DIRECTORY);
    awaitRollout(3);
    leasectl("put key kept");
  }

  /** Runs {@code helm upgrade --install}, with names and values by turns. */
  void helm(Path chart, Object... values) {
    UpgradeCommand upgrade =
        new Helm(chart)
            .upgrade()
            .install()
            .resetValues()
            .withName("leasehold")
            .withNamespace(NAMESPACE)
            .withTimeout((int) SOON.toSeconds())
            .withKubeConfig(api.kubeconfig());
    // No client of these tests caches addresses.
    upgrade.set("minReadySeconds", 10);
    upgrade.set("clusterToken", "kubernetes");
    upgrade.set("networkPolicy.clients", "all");
    for (int i = 0; i < values.length; i += 2) {
      upgrade.set((String) values[i], values[i + 1]);
    }
    // It waits for the pod of a hook.
    CompletableFuture<?> ended = CompletableFuture.supplyAsync(upgrade::call);
    await("Helm ends", ended::isDone);
    ended.join();
  }

  void fail(String pod) {
    kubelet.down.add(pod);
    await(pod + " is down", () -> readyPods() == 2);
  }

  int readyPods() throws Exception {
    return kubelet.get(SET).at("/status/readyReplicas").asInt();
  }

  /** Checks, from another namespace, that all members vote and serve at their advertised URLs. */
  void assertServes(int members) {
    String output = leasectl("member list", "endpoint health --cluster", "get key");
    assertThat(output.lines().filter(line -> line.contains(", started, ")))
        .hasSize(members)
        .allMatch(member -> member.endsWith(".locks.svc:2379, false"));
    assertThat(output).doesNotContain("unstarted").endsWith("kept\n");
  }

  String leasectl(String... commands) {
    return run(client, "leasectl " + String.join("\nleasectl ", commands));
  }

  void awaitRollout(int members) {
    await(
        members + " members are updated and ready",
        () -> {
          JsonNode set = kubelet.get(SET);
          JsonNode status = set.path("status");
          return status.path("observedGeneration").equals(set.at("/metadata/generation"))
              && List.of("replicas", "updatedReplicas", "readyReplicas").stream()
                  .allMatch(count -> status.path(count).asInt() == members);
        });
  }

  void awaitEvent(String text) {
    await(text, () -> kubelet.get("events").toString().contains(text));
  }

  void awaitLog(String pod, String text) {
    await(pod + " logs " + text, () -> kubelet.logs(pod).contains(text));
  }

  /** Runs the kubelet until a condition holds. */
  void await(String what, Callable<Boolean> condition) {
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

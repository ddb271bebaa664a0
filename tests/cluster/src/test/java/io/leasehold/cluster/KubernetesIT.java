package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.FreePorts;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.OptionalPrograms;
import io.leasehold.harness.TlsFixtures;
import io.leasehold.tls.ClientTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a real kube-apiserver on a cluster with mutual TLS, and two controller managers that elect a
 * leader through it.
 */
@Tag("long")
@Timeout(600)
final class KubernetesIT {
  private static final Duration SOON = Duration.ofSeconds(150);
  private static final String TOKEN = "secret-of-the-test";
  private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
  private static final String ELECTION =
      "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";
  private static final String ELECTED = "acquired lease";

  /** The controller manager's default: a leader that cannot renew for so long exits. */
  private static final Duration RENEW_DEADLINE = Duration.ofSeconds(10);

  private static final String DEPLOYMENT =
      """
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"},
       "spec": {"replicas": 2, "selector": {"matchLabels": {"app": "web"}},
        "template": {"metadata": {"labels": {"app": "web"}},
         "spec": {"containers": [{"name": "web", "image": "never-pulled"}]}}}}
      """;

  @TempDir Path home;

  private final HttpClient http =
      HttpClient.newBuilder().sslContext(ClientTls.trustingEverybody(null)).build();
  private final int port = FreePorts.run(1);

  @Test
  void controllersKeepTheirLeaderWhenTheRaftLeaderIsKilled() throws Exception {
    OptionalPrograms.assume(
        OptionalPrograms.isInstalled("kube-apiserver", "--version")
            && OptionalPrograms.isInstalled("kube-controller-manager", "--version"),
        "kube-apiserver and kube-controller-manager are not installed (conda-forge package"
            + " kubernetes-server)");
    TlsFixtures tls = new TlsFixtures(home.resolve("tls"));
    try (LoopbackCluster cluster =
            LoopbackCluster.startSecured(home.resolve("cluster"), tls.client(), tls.flags());
        ChildProcess server = apiServer(cluster, tls)) {
      Conditions.await("the API server is ready", SOON, () -> isReady(server));
      try (ChildProcess one = controllerManager();
          ChildProcess other = controllerManager()) {
        assertThat(send("POST", DEPLOYMENTS, "application/json", DEPLOYMENT).statusCode())
            .isEqualTo(201);
        awaitPods(2);
        ChildProcess active = one.output().contains(ELECTED) ? one : other;
        ChildProcess standby = active == one ? other : one;
        String holder = election().path("holderIdentity").asText();

        MemberProcess killed = cluster.leader();
        killed.kill();
        Instant late = Instant.now().plus(RENEW_DEADLINE);
        scaleTo(4);
        Conditions.await(
            "the controller manager renews after its deadline",
            SOON,
            () -> Instant.parse(election().path("renewTime").asText()).isAfter(late));
        assertThat(election().path("holderIdentity").asText()).isEqualTo(holder);
        assertThat(active.isRunning()).as(active.output()).isTrue();
        assertThat(standby.output()).doesNotContain(ELECTED);

        cluster.startAgain(killed);
        active.kill();
        scaleTo(1);
        assertThat(standby.output()).contains(ELECTED);
        assertThat(election().path("leaseTransitions").asInt()).isOne();
      }
      assertThat(Keys.withPrefix(cluster.leader(), "/registry/events/"))
          .as("events, which expire by leases")
          .isNotEmpty()
          .allMatch(event -> event.getLease() != 0);
      assertThat(isReady(server)).isTrue();
    }
  }

  private ChildProcess apiServer(LoopbackCluster cluster, TlsFixtures tls) throws IOException {
    Path users = Files.writeString(home.resolve("users.csv"), TOKEN + ",admin,1,system:masters\n");
    return ChildProcess.start(
        Map.of(),
        List.of("kube-apiserver"),
        "--etcd-servers="
            + cluster.members().stream()
                .map(member -> "https://" + member.endpoint())
                .collect(Collectors.joining(",")),
        "--etcd-cafile=" + tls.file("ca.pem"),
        "--etcd-certfile=" + tls.file("client.pem"),
        "--etcd-keyfile=" + tls.file("client.key"),
        "--bind-address=127.0.0.1",
        "--advertise-address=127.0.0.1",
        "--endpoint-reconciler-type=none",
        "--secure-port=" + port,
        "--cert-dir=" + home.resolve("apiserver"),
        "--token-auth-file=" + users,
        "--authorization-mode=RBAC",
        "--service-cluster-ip-range=10.96.0.0/24",
        "--service-account-issuer=https://localhost",
        "--service-account-key-file=" + tls.file("client.pem"),
        "--service-account-signing-key-file=" + tls.file("client.key"),
        "--disable-admission-plugins=ServiceAccount");
  }

  private ChildProcess controllerManager() throws IOException {
    Path config = Files.createTempFile(home, "kubeconfig", ".yaml");
    Files.writeString(
        config,
        """
        apiVersion: v1
        kind: Config
        clusters: [{name: c, cluster: {server: "https://127.0.0.1:%d", insecure-skip-tls-verify: true}}]
        users: [{name: u, user: {token: %s}}]
        contexts: [{name: x, context: {cluster: c, user: u}}]
        current-context: x
        """
            .formatted(port, TOKEN));
    return ChildProcess.start(
        Map.of(),
        List.of("kube-controller-manager"),
        "--kubeconfig=" + config,
        "--leader-elect",
        "--secure-port=0",
        "--controllers=deployment,replicaset");
  }

  private boolean isReady(ChildProcess server) throws InterruptedException {
    assertThat(server.isRunning()).as(server.output()).isTrue();
    try {
      return send("GET", "/readyz", "text/plain", "").statusCode() == 200;
    } catch (IOException notListeningYet) {
      return false;
    }
  }

  /** Retries, since a request that the killed member had is answered with an error. */
  private void scaleTo(int pods) {
    String patch = "{\"spec\": {\"replicas\": " + pods + "}}";
    Conditions.await(
        "the deployment is scaled to " + pods,
        SOON,
        () ->
            send("PATCH", DEPLOYMENTS + "/web/scale", "application/merge-patch+json", patch)
                    .statusCode()
                == 200);
    awaitPods(pods);
  }

  private void awaitPods(int count) {
    Conditions.await(
        "there are " + count + " pods",
        SOON,
        () -> get("/api/v1/namespaces/default/pods").path("items").size() == count);
  }

  private JsonNode election() throws IOException, InterruptedException {
    return get(ELECTION).path("spec");
  }

  private JsonNode get(String path) throws IOException, InterruptedException {
    return new ObjectMapper().readTree(send("GET", path, "application/json", "").body());
  }

  private HttpResponse<String> send(String method, String path, String type, String body)
      throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
            .header("Authorization", "Bearer " + TOKEN)
            .header("Content-Type", type)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(SOON)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}

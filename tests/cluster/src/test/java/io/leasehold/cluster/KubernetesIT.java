package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.KubeApiServer;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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

  private KubeApiServer api;

  @Test
  void controllersKeepTheirLeaderWhenTheRaftLeaderIsKilled() throws Exception {
    KubeApiServer.assumeInstalled();
    TlsFixtures tls = new TlsFixtures(home.resolve("tls"));
    try (LoopbackCluster cluster =
            LoopbackCluster.startSecured(home.resolve("cluster"), tls.client(), tls.flags());
        KubeApiServer server = new KubeApiServer(home, cluster, tls)) {
      api = server;
      try (ChildProcess one = controllerManager();
          ChildProcess other = controllerManager()) {
        assertThat(api.send("POST", DEPLOYMENTS, DEPLOYMENT).statusCode()).isEqualTo(201);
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
      assertThat(api.isReady()).isTrue();
    }
  }

  @Test
  void theApiServerRestartsOnSecretsThatExceedAnEighthOfTheHeap() throws Exception {
    KubeApiServer.assumeInstalled();
    TlsFixtures tls = new TlsFixtures(home.resolve("tls"));
    String secrets = "/api/v1/namespaces/default/secrets";
    try (LoopbackCluster cluster =
        LoopbackCluster.startSecured(
            Server.LEASEHOLD, home.resolve("cluster"), "410m", 1, tls.client(), tls.flags())) {
      try (KubeApiServer first = new KubeApiServer(home, cluster, tls)) {
        for (int i = 0; i < 120; i++) {
          String secret =
              "{\"metadata\": {\"name\": \"s%d\"}, \"stringData\": {\"a\": \"%s\"}}"
                  .formatted(i, "x".repeat(500_000));
          assertThat(first.send("POST", secrets, secret).statusCode()).isEqualTo(201);
        }
      }
      try (KubeApiServer second = new KubeApiServer(home, cluster, tls)) {
        api = second;
        assertThat(second.isReady()).isTrue();
        assertThat(get(secrets).path("items").size()).isEqualTo(120);
      }
    }
  }

  private ChildProcess controllerManager() {
    return api.controllerManager("--leader-elect", "--controllers=deployment,replicaset");
  }

  /** Retries, since a request that the killed member had is answered with an error. */
  private void scaleTo(int pods) {
    String patch = "{\"spec\": {\"replicas\": " + pods + "}}";
    Conditions.await(
        "the deployment is scaled to " + pods,
        SOON,
        () -> api.send("PATCH", DEPLOYMENTS + "/web/scale", patch).statusCode() == 200);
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
    return new ObjectMapper().readTree(api.send("GET", path, "").body());
  }
}

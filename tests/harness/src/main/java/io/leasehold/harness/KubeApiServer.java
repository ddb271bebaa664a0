package io.leasehold.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.sockets.FreePorts;
import io.leasehold.tls.ClientTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Runs a real kube-apiserver on loopback, with a cluster of Leasehold as its store. Any thread. */
public final class KubeApiServer implements AutoCloseable {
  private static final Duration SOON = Duration.ofSeconds(150);
  private static final String TOKEN = "secret-of-the-test";

  private final HttpClient http =
      HttpClient.newBuilder().sslContext(ClientTls.trustingEverybody(null)).build();
  private final int port = FreePorts.run(1);
  private final Path kubeconfig;
  private final ChildProcess process;

  /** Skips the test unless the programs of Kubernetes are installed. */
  public static void assumeInstalled() {
    assumeTrue(
        HostPrograms.works("kube-apiserver", "--version")
            && HostPrograms.works("kube-controller-manager", "--version"),
        "kube-apiserver and kube-controller-manager are not installed (conda-forge package"
            + " kubernetes-server)");
  }

  /** Starts it, and waits until it is ready. The store must use these certificates. */
  public KubeApiServer(Path home, LoopbackCluster store, TlsFixtures tls) throws IOException {
    kubeconfig =
        Files.writeString(
            home.resolve("kubeconfig.yaml"),
            """
            apiVersion: v1
            kind: Config
            clusters: [{name: c, cluster: {server: "https://127.0.0.1:%d", insecure-skip-tls-verify: true}}]
            users: [{name: u, user: {token: %s}}]
            contexts: [{name: x, context: {cluster: c, user: u}}]
            current-context: x
            """
                .formatted(port, TOKEN));
    Path users = Files.writeString(home.resolve("users.csv"), TOKEN + ",admin,1,system:masters\n");
    process =
        ChildProcess.start(
            Map.of(),
            List.of("kube-apiserver"),
            "--etcd-servers="
                + store.members().stream()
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
    if (!Conditions.until(SOON, () -> !process.isRunning() || isReady()) || !process.isRunning()) {
      process.close();
      throw new HarnessException("the API server is not ready:\n" + process.output());
    }
  }

  /** Returns a file that names only this server, and its administrator. */
  public Path kubeconfig() {
    return kubeconfig;
  }

  /** Starts a kube-controller-manager with further flags. */
  public ChildProcess controllerManager(String... flags) {
    return ChildProcess.start(
        Map.of(),
        List.of("kube-controller-manager", "--kubeconfig=" + kubeconfig, "--secure-port=0"),
        flags);
  }

  public boolean isReady() throws IOException, InterruptedException {
    return send("GET", "/readyz", "").statusCode() == 200;
  }

  /** Sends JSON as the administrator; with PATCH, a merge patch. */
  public HttpResponse<String> send(String method, String path, String body)
      throws IOException, InterruptedException {
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    return http.send(
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
            .header("Authorization", "Bearer " + TOKEN)
            .header("Content-Type", type)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(SOON)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  @Override
  public void close() {
    process.close();
  }
}

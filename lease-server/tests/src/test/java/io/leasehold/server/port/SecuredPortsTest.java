package io.leasehold.server.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.WatchClient;
import io.leasehold.tls.CertificateAuthority;
import io.leasehold.tls.CertificateSpec;
import io.leasehold.tls.CertificateSpec.Usage;
import io.leasehold.tls.Certificates;
import io.leasehold.tls.ClientTls;
import io.leasehold.tls.Credentials;
import io.leasehold.tls.PemText;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients, probes and scrapers on TLS ports. */
final class SecuredPortsTest {
  private static final Duration VALIDITY = Duration.ofDays(1);
  private static final long SECONDS = 20;

  @TempDir Path home;
  private CertificateAuthority authority;

  @BeforeEach
  void issue() throws IOException {
    authority =
        CertificateAuthority.create(
            "test CA", new SystemInstantSource().instant().minusSeconds(60), VALIDITY);
    PemText.write(file("ca.pem"), PemText.of(authority.own().chain()));
    PemText.write(issue("n1", Usage.MEMBER, "127.0.0.1"), file("cert.pem"), file("key.pem"));
    PemText.write(issue("web", Usage.CLIENT), file("web.pem"), file("web.key"));
  }

  private Credentials issue(String commonName, Usage usage, String... hosts) {
    return authority.issue(
        new CertificateSpec(
            commonName,
            List.of(hosts),
            usage,
            new SystemInstantSource().instant().minusSeconds(60),
            VALIDITY));
  }

  private Path file(String name) {
    return home.resolve(name);
  }

  private TestCluster start(String... more) throws Exception {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "--listen-client-urls",
                "https://127.0.0.1:0",
                "--listen-metrics-urls",
                "https://127.0.0.1:0",
                "--cert-file",
                file("cert.pem").toString(),
                "--key-file",
                file("key.pem").toString(),
                "--trusted-ca-file",
                file("ca.pem").toString()));
    settings.addAll(List.of(more));
    return TestCluster.startListening(settings);
  }

  private ManagedChannel connect(TestCluster cluster, @Nullable String name) throws IOException {
    SslContextBuilder tls = GrpcSslContexts.forClient().trustManager(file("ca.pem").toFile());
    if (name != null) {
      tls.keyManager(file(name + ".pem").toFile(), file(name + ".key").toFile());
    }
    return NettyChannelBuilder.forAddress("127.0.0.1", cluster.server("n1").clientPort())
        .sslContext(tls.build())
        .build();
  }

  private static long grant(ManagedChannel channel) {
    return LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(30).build())
        .getID();
  }

  private HttpResponse<String> get(int port, String path, SSLContext tls) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path)).build();
    return HttpClient.newBuilder()
        .sslContext(tls)
        .build()
        .send(request, HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void leaseCallsOverTlsNeedAClientCertificate() throws Exception {
    try (TestCluster cluster = start()) {
      ManagedChannel web = connect(cluster, "web");
      assertThat(KeepAliveClient.open(web).renew(grant(web))).isEqualTo(30);
      web.shutdownNow();
      ManagedChannel stranger = connect(cluster, null);
      assertThatThrownBy(() -> grant(stranger)).isInstanceOf(StatusRuntimeException.class);
      stranger.shutdownNow();
    }
  }

  @Test
  void revocationEndsOpenStreamsOfGrpcAndJson() throws Exception {
    Instant now = new SystemInstantSource().instant();
    PemText.write(file("crl.pem"), authority.revocationList(Map.of(), now, VALIDITY));
    SSLContext known =
        ClientTls.context(file("ca.pem"), file("web.pem"), file("web.key"), why -> {});
    try (TestCluster cluster = start("--client-crl-file", file("crl.pem").toString());
        Socket json =
            known.getSocketFactory().createSocket("127.0.0.1", cluster.server("n1").clientPort())) {
      ManagedChannel web = connect(cluster, "web");
      KeepAliveClient renewals = KeepAliveClient.open(web);
      assertThat(renewals.renew(grant(web))).isEqualTo(30);
      WatchClient watch = WatchClient.open(web);
      assertThat(watch.created(WatchClient.key("a", 0)).getCanceled()).isFalse();
      json.setSoTimeout(20_000);
      String body = "{\"create_request\":{\"key\":\"YQ==\"}}";
      json.getOutputStream()
          .write(
              "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: %s\r\n\r\n%s"
                  .formatted(body.length(), body)
                  .getBytes(StandardCharsets.US_ASCII));
      assertThat(json.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");

      BigInteger serial = Certificates.read(file("web.pem")).get(0).getSerialNumber();
      PemText.write(file("crl.pem"), authority.revocationList(Map.of(serial, now), now, VALIDITY));

      assertThat(renewals.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      assertThat(watch.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      assertThat(json.getInputStream().readAllBytes()).asString().doesNotContain("events");
      web.shutdownNow();
    }
  }

  private static String post(SSLContext tls, int port, String host, String json, String... headers)
      throws IOException {
    String request =
        "POST /v3/lease/grant HTTP/1.1\r\nHost: "
            + host
            + "\r\nConnection: close\r\nContent-Length: "
            + json.length()
            + "\r\n"
            + (headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n")
            + "\r\n"
            + json;
    try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void sameOriginRequestsAreAllowedUnderAnyCertificateName() throws Exception {
    SSLContext known =
        ClientTls.context(file("ca.pem"), file("web.pem"), file("web.key"), why -> {});
    try (TestCluster cluster = start()) {
      int port = cluster.server("n1").clientPort();
      String host = "n1.example:" + port;
      assertThat(post(known, port, host, "{\"TTL\":30}", "Origin: https://" + host))
          .startsWith("HTTP/1.1 200 ");
      assertThat(post(known, port, host, "{\"TTL\":30}", "Origin: https://evil.example"))
          .startsWith("HTTP/1.1 403 ");
    }
  }

  @Test
  void certificateAuthenticatesTheUserExceptForCrossOriginRequests() throws Exception {
    SSLContext known =
        ClientTls.context(file("ca.pem"), file("web.pem"), file("web.key"), why -> {});
    String friend = "https://console.example";
    try (TestCluster cluster = start("--cors", friend)) {
      ManagedChannel web = connect(cluster, "web");
      AuthGrpc.AuthBlockingStub users =
          AuthGrpc.newBlockingStub(web).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
      for (String user : List.of("root", "web")) {
        users.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword("secret").build());
      }
      users.userGrantRole(
          AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      users.authEnable(AuthEnableRequest.getDefaultInstance());
      assertThat(grant(web)).isNotZero();
      int port = cluster.server("n1").clientPort();
      String host = "localhost:" + port;
      assertThat(post(known, port, host, "{\"TTL\":30}")).startsWith("HTTP/1.1 200 ");
      assertThat(post(known, port, host, "{\"TTL\":30}", "Origin: https://" + host))
          .startsWith("HTTP/1.1 200 ");
      assertThat(post(known, port, host, "{\"TTL\":30}", "Origin: " + friend))
          .startsWith("HTTP/1.1 400 ")
          .contains("etcdserver: user name is empty");
      web.shutdownNow();
    }
  }

  @Test
  void http1ClientGetsThePagesAndMetricsPortRequiresNoCertificate() throws Exception {
    SSLContext known =
        ClientTls.context(file("ca.pem"), file("web.pem"), file("web.key"), why -> {});
    SSLContext unknown = ClientTls.context(file("ca.pem"), null, null, why -> {});
    try (TestCluster cluster = start()) {
      int clientPort = cluster.server("n1").clientPort();
      int metricsPort = cluster.server("n1").adminPort();
      HttpResponse<String> health = get(clientPort, "/health", known);
      assertThat(health.statusCode()).isEqualTo(200);
      assertThat(health.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
      assertThatThrownBy(() -> get(clientPort, "/health", unknown)).isInstanceOf(IOException.class);
      assertThat(get(metricsPort, "/metrics", unknown).body())
          .containsPattern("leasehold_tls_certificate_expiry_seconds\\{port=\"client\"\\} \\d")
          .contains("leasehold_tls_certificate_expiry_seconds{port=\"peer\"} NaN");
    }
    try (TestCluster cluster = start("--metrics-client-cert-auth")) {
      int port = cluster.server("n1").adminPort();
      assertThat(get(port, "/livez", known).statusCode()).isEqualTo(200);
      assertThatThrownBy(() -> get(port, "/livez", unknown)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void autoTlsServesWithASelfSignedCertificate() throws Exception {
    List<String> settings =
        List.of(
            "--data-dir",
            home.resolve("data").toString(),
            "--listen-client-urls",
            "https://127.0.0.1:0",
            "--listen-metrics-urls",
            "",
            "--auto-tls");
    for (int start = 0; start < 2; start++) {
      try (TestCluster cluster = TestCluster.startListening(settings)) {
        SSLContext trusting =
            ClientTls.context(home.resolve("data/tls/client/cert.pem"), null, null, why -> {});
        assertThat(get(cluster.server("n1").clientPort(), "/health", trusting).statusCode())
            .isEqualTo(200);
      }
    }
  }
}

package io.leasehold.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.AlarmResponse;
import io.leasehold.api.etcdserverpb.AlarmType;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.raft.Environment;
import io.leasehold.server.LeaseholdServer;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.wiring.MemberEngine;
import io.leasehold.server.wiring.StartException;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

final class AdminPortTest {
  private final HttpClient http = HttpClient.newHttpClient();

  private HttpResponse<String> get(TestCluster cluster, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + cluster.server("n1").adminPort() + path);
    return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void memberWithLeaderIsReadyAndSaysWhy() throws Exception {
    try (TestCluster cluster = TestCluster.start("n1")) {
      assertThat(get(cluster, "/livez").statusCode()).isEqualTo(200);
      HttpResponse<String> ready = get(cluster, "/readyz?verbose");
      assertThat(ready.statusCode()).isEqualTo(200);
      assertThat(ready.body())
          .contains("[+]leader ok", "[+]linearizable_read ok", "[+]serving ok")
          .endsWith("ok\n");
      HttpResponse<String> health = get(cluster, "/health");
      assertThat(health.body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
      for (String path :
          List.of("/other", "/readyz/other", "/livez/linearizable_read", "/readyz/")) {
        assertThat(get(cluster, path).statusCode()).as(path).isEqualTo(404);
      }
      for (String check :
          List.of("data_corruption", "non_learner", "serializable_read", "linearizable_read")) {
        assertThat(get(cluster, "/readyz/" + check + "?verbose").body())
            .isEqualTo("[+]" + check + " ok\nok\n");
      }
      assertThat(get(cluster, "/livez/serializable_read").body()).isEqualTo("ok\n");
      assertThat(get(cluster, "/livez?verbose=1&exclude=serializable%5Fread&exclude=none").body())
          .isEqualTo("[+]process ok\nok\n");
    }
  }

  @Test
  void memberThatWaitsForAMajorityIsAliveOnBothPortsAndTakesNoClient() throws Exception {
    int port = FreePorts.run(2);
    List<String> urls = List.of("http://127.0.0.1:" + port, "http://127.0.0.1:" + (port + 1));
    ServerConfig config =
        ServerConfig.of(
            List.of("--listen-client-urls", urls.get(0), "--listen-metrics-urls", urls.get(1)),
            Map.of());
    MemberEngine.Starter waiting =
        (settings, services, observer, fatal) -> {
          for (String url : urls) {
            assertThat(get(url + "/livez").statusCode()).isEqualTo(200);
            assertThat(get(url + "/livez/serializable_read").statusCode()).isEqualTo(200);
            assertThat(get(url + "/readyz?verbose").body()).contains("the member is starting");
          }
          assertThatThrownBy(() -> get(urls.get(0) + "/v3/kv/range"))
              .hasCauseInstanceOf(IOException.class);
          throw new StartException("no majority");
        };

    assertThatThrownBy(
            () -> LeaseholdServer.start(config, waiting, Environment.ofProcess(), why -> {}))
        .hasMessage("no majority");
    assertThatThrownBy(() -> get(urls.get(1) + "/livez"))
        .hasCauseInstanceOf(ConnectException.class);
  }

  private HttpResponse<String> get(String url) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(20)).build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
  }

  @Test
  void memberWithoutLeaderIsAliveButNotReady() throws Exception {
    try (TestCluster cluster = TestCluster.startWithoutLeader("n1")) {
      assertThat(get(cluster, "/livez").statusCode()).isEqualTo(200);
      HttpResponse<String> ready = get(cluster, "/readyz");
      assertThat(ready.statusCode()).isEqualTo(503);
      assertThat(ready.body()).contains("[-]leader failed: no leader is known");
      assertThat(get(cluster, "/readyz/linearizable_read").statusCode()).isEqualTo(503);
      assertThat(get(cluster, "/readyz/serializable_read").statusCode()).isEqualTo(200);
      assertThat(get(cluster, "/readyz?exclude=linearizable_read").statusCode()).isEqualTo(200);
      assertThat(get(cluster, "/metrics").body()).contains("etcd_server_has_leader 0.0");
      HttpResponse<String> health = get(cluster, "/health");
      assertThat(health.statusCode()).isEqualTo(503);
      assertThat(health.body()).startsWith("{\"health\":\"false\"");
    }
  }

  @Test
  void noSpaceAlarmFailsHealthButNotReadiness() throws Exception {
    try (TestCluster cluster = TestCluster.start("n1")) {
      long memberId = cluster.engine("n1").memberId("n1");
      MaintenanceGrpc.MaintenanceBlockingStub maintenance = cluster.maintenance("n1");
      AlarmRequest.Builder alarm =
          AlarmRequest.newBuilder().setMemberID(memberId).setAlarm(AlarmType.NOSPACE);
      AlarmResponse raised =
          maintenance.alarm(alarm.setAction(AlarmRequest.AlarmAction.ACTIVATE).build());
      assertThat(raised.getAlarmsCount()).isEqualTo(1);
      HttpResponse<String> health = get(cluster, "/health");
      assertThat(health.statusCode()).isEqualTo(503);
      assertThat(health.body()).isEqualTo("{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}");
      assertThat(get(cluster, "/readyz").statusCode()).isEqualTo(200);

      AlarmResponse ended =
          maintenance.alarm(alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE).build());
      assertThat(ended.getAlarmsCount()).isEqualTo(1);
      assertThat(get(cluster, "/health").statusCode()).isEqualTo(200);

      var unused =
          maintenance.alarm(
              alarm
                  .setAlarm(AlarmType.CORRUPT)
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .build());
      assertThat(get(cluster, "/readyz").body()).contains("[-]data_corruption failed");
      assertThat(get(cluster, "/readyz?exclude=data_corruption").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void withoutTheGatewayTheClientPortStillAnswersProbes() throws Exception {
    try (TestCluster cluster =
        TestCluster.startWith(List.of("--enable-grpc-gateway=false"), "n1")) {
      String port = "http://127.0.0.1:" + cluster.server("n1").clientPort();
      assertThat(get(port + "/readyz").statusCode()).isEqualTo(200);
      assertThat(get(port + "/ui").body()).contains("the JSON gateway is disabled");
      assertThat(get(port + "/v3/kv/range").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void etcdsAlertsAndDashboardFindTheirMetrics() throws Exception {
    try (TestCluster cluster = TestCluster.start("n1")) {
      var leases = cluster.leases("n1");
      long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()).getID();
      assertThatThrownBy(
              () -> leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease + 1).build()))
          .hasMessageContaining("not found");
      String metrics = get(cluster, "/metrics").body();
      String labels = "grpc_service=\"etcdserverpb.Lease\",grpc_type=\"unary\"";
      assertThat(metrics)
          .contains(
              "grpc_server_started_total{grpc_method=\"LeaseGrant\"," + labels + "} 1.0",
              "grpc_server_handled_total{grpc_code=\"NotFound\",grpc_method=\"LeaseRevoke\","
                  + labels
                  + "} 1.0",
              "grpc_server_handling_seconds_bucket{grpc_method=\"LeaseGrant\","
                  + labels
                  + ",le=\"+Inf\"} 1",
              "grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"} 0.0",
              "etcd_server_has_leader 1.0",
              "etcd_server_leader_changes_seen_total 1.0",
              "etcd_server_proposals_pending 0.0",
              "etcd_server_quota_backend_bytes 2.147483648E9")
          .containsPattern("etcd_network_client_grpc_received_bytes_total [1-9]")
          .containsPattern("etcd_network_client_grpc_sent_bytes_total [1-9]");
      Set<String> documented =
          names(
              Files.readString(Path.of("../../docs/reference/metrics.md")),
              "(?m)^\\| `((?:etcd|grpc|process)_(?!network_peer)\\w+)[`{]");
      if (OS.LINUX.isCurrentOs()) {
        assertThat(metrics).containsPattern("process_resident_memory_bytes [1-9]");
      } else {
        documented.removeAll(
            Set.of("process_resident_memory_bytes", "process_virtual_memory_bytes"));
      }
      assertThat(names(metrics, "(?m)^# TYPE (\\w+) ")).containsAll(documented);
      assertThat(documented)
          .containsAll(names(metrics, "(?m)^# TYPE ((?:etcd|grpc)_\\w+(?<!_max)) "));
    }
  }

  @Test
  void documentationNamesExactlyTheMetricsThereAre() throws Exception {
    try (TestCluster cluster = TestCluster.start("n1")) {
      String metrics = get(cluster, "/metrics").body();
      assertThat(metrics).contains("leasehold_leases 0.0").contains("jvm_memory_used_bytes");
      assertThat(names(metrics, "(?m)^# TYPE (leasehold_(?!engine_rocksdb_)\\w+) "))
          .isEqualTo(
              names(
                  Files.readString(Path.of("../../docs/reference/metrics.md")),
                  "`(leasehold_\\w+)[`{]"));
    }
  }

  private static Set<String> names(String text, String pattern) {
    Set<String> names = new TreeSet<>();
    Pattern.compile(pattern).matcher(text).results().forEach(match -> names.add(match.group(1)));
    return names;
  }
}

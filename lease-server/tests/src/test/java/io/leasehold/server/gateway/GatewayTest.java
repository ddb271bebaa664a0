package io.leasehold.server.gateway;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests etcd's API as JSON, through the leader (n1) and through a follower. */
final class GatewayTest {
  @AutoClose private static final TestCluster cluster = TestCluster.start("n1", "n2");

  private static RawHttp open(String member) throws IOException {
    return RawHttp.open(cluster.server(member).clientPort());
  }

  private static String post(String member, String path, String json, String... headers)
      throws IOException {
    try (RawHttp http = open(member)) {
      http.send(RawHttp.post(path, json, headers));
      return plain(http.answer());
    }
  }

  /** Returns a text without what differs from run to run: the header is H, other numbers are N. */
  private static String plain(String answer) {
    return answer
        .replaceAll(
            "\"header\":\\{\"cluster_id\":\"77\",\"member_id\":\"\\d+\",\"revision\":\"\\d+\","
                + "\"raft_term\":\"\\d+\"}",
            "\"header\":H")
        .replaceAll("\"(create_revision|mod_revision|ID)\":\"-?\\d+\"", "\"$1\":N");
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource({
    "/v3/lease/leases, any, 200",
    "/v3/lease/keepalive, 4d-0, 200",
    "/v3/lease/revoke, any, 404",
    "/v3/lease/leases, 4e-0, 503",
    "/v3/lease/keepalive, none, 503"
  })
  void incarnationHeaderIsCheckedAndReturned(String path, String expected, int status)
      throws Exception {
    try (RawHttp http = open("n1")) {
      http.send(
          RawHttp.post(path, "{\"ID\":9999}", "Grpc-Metadata-Leasehold-History: " + expected));
      assertThat(http.head())
          .contains(" " + status + " ", "grpc-metadata-leasehold-history: 4d-0\r\n");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void keysAreWrittenReadAndDeleted(String member) throws Exception {
    String key = "\"key\":\"" + base64("keys/" + member) + "\"";
    assertThat(post(member, "/v3/kv/range", "{" + key + "}")).isEqualTo("200 {\"header\":H}");
    assertThat(post(member, "/v3/kv/put", "{" + key + ",\"value\":\"MQ==\"}"))
        .isEqualTo("200 {\"header\":H}");
    assertThat(post(member, "/v3beta/kv/range", "{" + key + ",\"serializable\":true}"))
        .isEqualTo(
            "200 {\"header\":H,\"kvs\":[{"
                + key
                + ",\"create_revision\":N,\"mod_revision\":N,\"version\":\"1\","
                + "\"value\":\"MQ==\"}],\"count\":\"1\"}");
    assertThat(post(member, "/v3/kv/deleterange", "{" + key + "}"))
        .isEqualTo("200 {\"header\":H,\"deleted\":\"1\"}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void transactionsCompareAndWriteAsPatroniAsksFor(String member) throws Exception {
    String key = "\"key\":\"" + base64("txn/" + member) + "\"";
    String create =
        "{\"compare\":[{\"target\":\"CREATE\",\"create_revision\":\"0\","
            + key
            + "}],\"success\":[{\"request_put\":{"
            + key
            + ",\"value\":\"MQ==\"}}]}";
    assertThat(post(member, "/v3/kv/txn", create))
        .matches("200 \\{\"header\":H,\"succeeded\":true,\"responses\":\\[.*response_put.*");
    assertThat(post(member, "/v3/kv/txn", create)).isEqualTo("200 {\"header\":H}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void keepAliveReturnsOneResultPerRequestAndEnds(String member) throws Exception {
    long lease = member.equals("n1") ? 501 : 502;
    assertThat(post(member, "/v3/lease/grant", "{\"TTL\":30,\"ID\":" + lease + "}"))
        .isEqualTo("200 {\"header\":H,\"ID\":N,\"TTL\":\"30\"}");
    try (RawHttp http = open(member)) {
      for (int i = 0; i < 2; i++) {
        http.send(RawHttp.post("/v3/lease/keepalive", "{\"ID\":\"" + lease + "\"}"));
        assertThat(plain(http.answer()))
            .isEqualTo("200 {\"result\":{\"header\":H,\"ID\":N,\"TTL\":\"30\"}}\n");
      }
      LeaseCalls.revoke(cluster.leases(member), lease);
      http.send(RawHttp.post("/v3/lease/keepalive", "{\"ID\":" + lease + "}"));
      assertThat(plain(http.answer())).isEqualTo("200 {\"result\":{\"header\":H,\"ID\":N}}\n");
      // Several in one request, and none.
      http.send(RawHttp.post("/v3/lease/keepalive", "{\"ID\":1} {\"ID\":2}\n"));
      assertThat(plain(http.answer()))
          .isEqualTo("200 " + "{\"result\":{\"header\":H,\"ID\":N}}\n".repeat(2));
      http.send(RawHttp.post("/v3/lease/keepalive", ""));
      assertThat(http.answer()).isEqualTo("200 ");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /v3/lease/revoke      | {"ID":9999}            | 404 | 5  | etcdserver: requested lease not found
          /v3/auth/authenticate | {"name":"a"}           | 400 | 9  | etcdserver: authentication is not enabled
          /v3/kv/put            |                        | 400 | 3  | etcdserver: key is not provided
          /v3/lease/grant       | {"TTL":9000000001}     | 400 | 11 | etcdserver: too large lease TTL
          /v3/election/leader   | {"name":"bm9uZQ=="}    | 500 | 2  | election: no leader
          /v3/none              | {}                     | 404 | 5  | Not Found
          """)
  void errorResponsesMatchEtcd(String path, String json, int status, int code, String text)
      throws Exception {
    assertThat(post("n1", path, json == null ? "" : json))
        .isEqualTo(
            "%d {\"error\":\"%s\",\"code\":%d,\"message\":\"%s\"}"
                .formatted(status, text, code, text));
  }

  @Test
  void malformedRequestsAreRefusedWithoutHarm() throws Exception {
    try (RawHttp http = open("n1")) {
      http.send(RawHttp.post("/v3/kv/put", "{\"key\":"));
      assertThat(http.answer())
          .startsWith("400 {\"error\":\"leasehold: the request cannot be read: ")
          .contains("\"code\":3,");
      http.send(RawHttp.post("/v3/lease/keepalive", "{\"ID\":1}]"));
      assertThat(http.answer()).contains("{\"error\":{\"grpc_code\":3,\"http_code\":400,");
      http.send("GET /v3/kv/range HTTP/1.1\r\nHost: localhost\r\n\r\n");
      String head = http.head();
      assertThat(head).startsWith("HTTP/1.1 405 ").contains("allow: POST\r\n");
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws Exception {
    try (RawHttp http = open("n2")) {
      StringBuilder all = new StringBuilder();
      for (int i = 0; i < 20; i++) {
        String key = "{\"key\":\"" + base64("ahead/" + i) + "\"}";
        all.append(RawHttp.post("/v3/kv/put", key)).append(RawHttp.post("/v3/kv/range", key));
      }
      http.send(all.toString());
      for (int i = 0; i < 20; i++) {
        assertThat(plain(http.answer())).isEqualTo("200 {\"header\":H}");
        assertThat(http.answer()).startsWith("200 ").contains(base64("ahead/" + i));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void watchersGetAChunkForEachMessageAndEndWithTheConnection(String member) throws Exception {
    String watchers = "leasehold_watchers";
    double before = cluster.metric(member, watchers);
    String key = "watch/" + member;
    try (RawHttp http = open(member)) {
      http.send(
          RawHttp.post("/v3/watch", "{\"create_request\":{\"key\":\"" + base64(key) + "\"}}"));
      assertThat(http.head())
          .startsWith("HTTP/1.1 200 OK\r\n")
          .contains("chunked", "x-accel-buffering: no");
      assertThat(plain(http.chunk())).isEqualTo("{\"result\":{\"header\":H,\"created\":true}}\n");
      cluster.put("n1", key, "1");
      assertThat(plain(http.chunk()))
          .isEqualTo(
              "{\"result\":{\"header\":H,\"events\":[{\"kv\":{\"key\":\""
                  + base64(key)
                  + "\",\"create_revision\":N,\"mod_revision\":N,\"version\":\"1\","
                  + "\"value\":\"MQ==\"}}]}}\n");
      assertThat(cluster.metric(member, watchers)).isEqualTo(before + 1);
    }
    await().until(() -> cluster.metric(member, watchers) == before);
  }

  @Test
  void aWaiterRenewsAndGetsItsLockWithoutFullDuplex() throws Exception {
    String name = "\"name\":\"" + base64("nightly") + "\",\"ttl\":60,\"attempt\":1";
    assertThat(post("n1", "/leasehold/v1/locks/acquire", "{" + name + ",\"lease\":4242}"))
        .contains("\"state\":\"HELD\"");
    try (RawHttp stream = open("n2")) {
      stream.send(RawHttp.post("/leasehold/v1/locks/follow", "{\"stream\":7}"));
      assertThat(stream.head()).startsWith("HTTP/1.1 200 OK");
      assertThat(plain(stream.chunk())).isEqualTo("{\"result\":{\"header\":H}}\n");
      assertThat(
              post(
                  "n2",
                  "/leasehold/v1/locks/acquire",
                  "{" + name + ",\"lease\":4243,\"wait_millis\":-1,\"stream\":7}"))
          .contains("\"state\":\"QUEUED\"");
      assertThat(post("n2", "/leasehold/v1/renewals", "{\"lease_ids\":[4243,9]}"))
          .contains("\"ttl_millis\":\"60000\"", "\"not_found\":[\"9\"]");
      assertThat(
              post(
                  "n1",
                  "/leasehold/v1/locks/release",
                  "{\"key\":\"" + base64("nightly/1092") + "\",\"attempt\":1}"))
          .contains("\"state\":\"RELEASED\"");
      assertThat(stream.chunk()).contains("\"state\":\"HELD\"", base64("nightly/1093"));
    }
  }

  @Test
  void aPageGetsServerSentEvents() throws Exception {
    LeaseCalls.grant(cluster.leases("n1"), 4711, 30);
    try (RawHttp http = open("n2")) {
      http.send(
          RawHttp.post(
              "/leasehold/v1/events",
              "{\"types\":[\"LEASE_GRANTED\"],\"last\":1}",
              "Accept: text/event-stream"));
      assertThat(http.head())
          .startsWith("HTTP/1.1 200 OK\r\n")
          .contains("content-type: text/event-stream\r\n");
      String event = http.chunk();
      while (!event.contains("4711")) {
        event = http.chunk(); // of another test, which this member applied before
      }
      assertThat(event)
          .startsWith("data: {\"result\":{\"events\":[{\"position\":{\"index\":")
          .contains("\"type\":\"LEASE_GRANTED\"", "\"lease_id\":\"4711\"")
          .endsWith("}]}}\n\n");
      LeaseCalls.grant(cluster.leases("n1"), 4712, 30);
      assertThat(http.chunk()).contains("\"lease_id\":\"4712\"");
    }
  }

  @Test
  void lockHolderIsReportedAsJson() throws Exception {
    LeaseCalls.grant(cluster.leases("n1"), 0xabc, 30);
    String key = "\"key\":\"" + base64("told/abc") + "\"";
    post("n1", "/v3/kv/put", "{" + key + ",\"lease\":" + 0xabc + "}");
    assertThat(post("n1", "/leasehold/v1/why", "{\"subject\":\"told\"}"))
        .startsWith(
            "200 {\"header\":H,\"kind\":\"LOCK\",\"summary\":\"127.0.0.1 has held it since ")
        .contains("\"holds\":[{" + key + ",\"lease_id\":\"2748\"");
  }

  @Test
  void watcherThatDoesNotReadIsHeldBackAndMissesNothing() throws Exception {
    // More than the buffers of the system take.
    int count = 400;
    String value = "x".repeat(50_000);
    try (RawHttp http = open("n1")) {
      String range =
          "\"key\":\"" + base64("slow/") + "\",\"range_end\":\"" + base64("slow0") + "\"";
      http.send(RawHttp.post("/v3/watch", "{\"create_request\":{" + range + "}}"));
      assertThat(http.head()).startsWith("HTTP/1.1 200 OK\r\n");
      assertThat(http.chunk()).contains("\"created\":true");
      for (int i = 0; i < count; i++) {
        cluster.put("n1", "slow/" + i, value);
      }
      await().until(() -> cluster.metric("n1", "leasehold_watchers_slow") == 1);
      StringBuilder keys = new StringBuilder();
      while (keys.indexOf(base64("slow/" + (count - 1))) < 0) {
        keys.append(http.chunk().replaceAll("\"value\":\"[^\"]*\"", ""));
      }
      int at = 0;
      for (int i = 0; i < count; i++) {
        at = keys.indexOf("\"" + base64("slow/" + i) + "\"", at);
        assertThat(at).as("event %d, in its order", i).isNotNegative();
      }
    }
  }

  @Test
  void longValuesPassAndTooLongOnesAreRefusedAtOnce() throws Exception {
    String value = base64("v".repeat(1_000_000));
    String key = "{\"key\":\"" + base64("long") + "\"";
    assertThat(post("n2", "/v3/kv/put", key + ",\"value\":\"" + value + "\"}"))
        .isEqualTo("200 {\"header\":H}");
    assertThat(post("n2", "/v3/kv/range", key + "}")).contains(value);
    String refusal = "413 {\"error\":\"etcdserver: request is too large\",";
    try (RawHttp http = open("n1")) {
      http.send(
          String.join(
              "\r\n",
              "POST /v3/kv/put HTTP/1.1",
              "Host: localhost",
              "Expect: 100-continue",
              "Content-Length: 1000000000",
              "",
              ""));
      assertThat(http.answer()).startsWith(refusal);
      assertThat(http.isHungUp()).isTrue();
    }
    try (RawHttp http = open("n1")) {
      http.send(
          "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n");
      http.send("500000\r\n" + "x".repeat(0x500000));
      assertThat(http.answer()).startsWith(refusal);
    }
  }

  @Test
  void headersForGrpcReachTheService() throws Exception {
    try (TestCluster lonely = TestCluster.startWithoutLeader("n1");
        RawHttp http = RawHttp.open(lonely.server("n1").clientPort())) {
      http.send(
          RawHttp.post("/v3/kv/range", "{\"key\":\"YQ==\"}", "Grpc-Metadata-Hasleader: true"));
      assertThat(http.answer()).startsWith("503 {\"error\":\"etcdserver: no leader\",\"code\":14,");
    }
  }

  @Test
  void stoppingMemberClosesConnectionsWithPendingRequests() throws Exception {
    try (TestCluster stopping = TestCluster.start("n1");
        RawHttp http = RawHttp.open(stopping.server("n1").clientPort())) {
      stopping.replica("n1").holdApply(true);
      http.send(RawHttp.post("/v3/kv/put", "{\"key\":\"YQ==\"}"));
      await().until(() -> stopping.metric("n1", "leasehold_requests_waiting") == 1);
      stopping.server("n1").close();
      assertThat(http.isHungUp()).isTrue();
    }
  }
}

package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.Server;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that etcd and Leasehold return the same status and response fields for the same sequence of
 * JSON requests. With etcd 3.4, behaviour that changed in 3.5 is not compared.
 */
@Timeout(120)
@Tag("tools")
final class SameJsonIT {
  /** Fields that differ between members and clusters. */
  private static final List<String> OWN_FIELDS = List.of("cluster_id", "member_id", "raft_term");

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Keys a and b are YQ== and Yg==, values 1 and 2 are MQ== and Mg==. */
  private static final List<String> REQUESTS =
      List.of(
          "/v3/kv/range {\"key\":\"YQ==\"}",
          "/v3/kv/put {\"key\":\"YQ==\",\"value\":\"MQ==\"}",
          "/v3/kv/put {\"key\":\"YQ==\",\"value\":\"Mg==\",\"prev_kv\":true}",
          "/v3/kv/put {\"key\":\"Yg==\",\"value\":\"MQ==\"}",
          "/v3/kv/range {\"key\":\"YQ==\"}",
          "/v3/kv/range {\"key\":\"YQ==\",\"range_end\":\"Yw==\",\"sort_order\":\"DESCEND\"}",
          "/v3/kv/range {\"key\":\"YQ==\",\"range_end\":\"Yw==\",\"sort_order\":2,\"limit\":\"1\"}",
          "/v3/kv/range {\"key\":\"AA==\",\"range_end\":\"AA==\",\"keys_only\":true}",
          "/v3/kv/range {\"key\":\"AA==\",\"range_end\":\"AA==\",\"count_only\":true}",
          "/v3/kv/range {\"key\":\"YQ==\",\"revision\":2}",
          "/v3/kv/range {\"key\":\"YQ==\",\"revision\":\"99\"}",
          "/v3/kv/range {}",
          "/v3/kv/range",
          "/v3/kv/txn {\"compare\":[{\"target\":\"CREATE\",\"create_revision\":0,"
              + "\"key\":\"Yw==\"}],"
              + "\"success\":[{\"request_put\":{\"key\":\"Yw==\",\"value\":\"MQ==\"}},"
              + "{\"request_range\":{\"key\":\"Yw==\"}}]}",
          "/v3/kv/txn {\"compare\":[{\"target\":\"CREATE\",\"create_revision\":\"0\","
              + "\"key\":\"Yw==\"}],\"success\":[{\"request_put\":{\"key\":\"Yw==\"}}]}",
          "/v3/kv/txn {\"compare\":[{\"target\":\"VALUE\",\"value\":\"MQ==\",\"key\":\"Yw==\"}],"
              + "\"success\":[{\"request_delete_range\":{\"key\":\"Yw==\"}}]}",
          "/v3/kv/txn {}",
          "/v3/kv/deleterange {\"key\":\"Yg==\",\"prev_kv\":true}",
          "/v3/kv/deleterange {\"key\":\"Yg==\"}",
          "/v3/kv/compaction {\"revision\":3}",
          "/v3/kv/range {\"key\":\"YQ==\",\"revision\":2}",
          "/v3/lease/grant {\"TTL\":100,\"ID\":\"7\"}",
          "/v3/lease/grant {\"TTL\":100,\"ID\":7}",
          "/v3/lease/grant {\"TTL\":\"9000000001\"}",
          "/v3/kv/put {\"key\":\"bA==\",\"value\":\"MQ==\",\"lease\":7}",
          "/v3/kv/put {\"key\":\"bA==\",\"value\":\"MQ==\",\"lease\":\"8\"}",
          "/v3/kv/range {\"key\":\"bA==\"}",
          "/v3/lease/keepalive {\"ID\":7}",
          "/v3/lease/keepalive {\"ID\":\"8\"}",
          "/v3/lease/leases {}",
          "/v3/lease/timetolive {\"ID\":8,\"keys\":true}",
          "/v3/lease/revoke {\"ID\":7}",
          "/v3/lease/revoke {\"ID\":7}",
          "/v3/kv/range {\"key\":\"bA==\"}",
          "/v3/auth/authenticate {\"name\":\"a\",\"password\":\"b\"}",
          "/v3/election/leader {\"name\":\"bm9uZQ==\"}",
          "/v3beta/kv/range {\"key\":\"YQ==\"}");

  /** Of these only the status is compared, since the texts come from the parser. */
  private static final List<String> UNREADABLE =
      List.of(
          "/v3/kv/put {\"key\":",
          "/v3/kv/put {\"key\":\"*\"}",
          "/v3/kv/put []",
          "/v3/lease/grant {\"TTL\":\"x\"}",
          "/v3/none {}");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir Path home;

  @Test
  void jsonResponsesMatchEtcd() throws Exception {
    assumeTrue(
        Server.present().containsAll(List.of(Server.ETCD, Server.LEASEHOLD)),
        "etcd or Leasehold is not there to be compared with");
    try (LoopbackCluster etcd = LoopbackCluster.start(Server.ETCD, home.resolve("etcd"), "64m", 1);
        LoopbackCluster ours = LoopbackCluster.start(home.resolve("ours"), "384m", 1)) {
      boolean isOld = isOfVersion34(etcd.member(0));
      for (String request : REQUESTS) {
        if (isOld && request.startsWith("/v3beta/")) {
          continue;
        }
        HttpResponse<String> expected = ask(etcd.member(0), request);
        HttpResponse<String> actual = ask(ours.member(0), request);
        // 3.4 has a status of its own for a failed precondition.
        int status = isOld && expected.statusCode() == 412 ? 400 : expected.statusCode();
        assertThat(actual.statusCode()).as(request).isEqualTo(status);
        JsonNode answer = plain(actual.body());
        JsonNode yardstick = plain(expected.body());
        if (status != 200 && !yardstick.has("error")) {
          // Built with the second version of its gateway, as Debian's later ones are, etcd leaves
          // out this copy of the message.
          assertThat(((ObjectNode) answer).remove("error")).isEqualTo(answer.get("message"));
        }
        assertThat(answer).as(request).isEqualTo(yardstick);
      }
      for (String request : UNREADABLE) {
        assertThat(ask(ours.member(0), request).statusCode())
            .as(request)
            .isEqualTo(ask(etcd.member(0), request).statusCode());
      }
      String watch =
          "/v3/watch {\"create_request\":{\"key\":\"YQ==\",\"range_end\":\"eg==\","
              + "\"start_revision\":\"4\",\"prev_kv\":true}}";
      for (int line = 1; line <= 2; line++) {
        assertThat(plain(line(ours.member(0), watch, line)))
            .as("line %d", line)
            .isEqualTo(plain(line(etcd.member(0), watch, line)));
      }
    }
  }

  private boolean isOfVersion34(MemberProcess etcd) throws Exception {
    URI version = URI.create("http://" + etcd.endpoint() + "/version");
    String answer =
        http.send(HttpRequest.newBuilder(version).build(), BodyHandlers.ofString()).body();
    return JSON.readTree(answer).path("etcdserver").asText().startsWith("3.4.");
  }

  private static HttpRequest requestOf(MemberProcess member, String request) {
    int space = request.indexOf(' ');
    String path = space < 0 ? request : request.substring(0, space);
    return HttpRequest.newBuilder(URI.create("http://" + member.endpoint() + path))
        .timeout(Duration.ofSeconds(10))
        .POST(BodyPublishers.ofString(space < 0 ? "" : request.substring(space + 1)))
        .build();
  }

  private HttpResponse<String> ask(MemberProcess member, String request) throws Exception {
    return http.send(requestOf(member, request), BodyHandlers.ofString());
  }

  /** Returns one of the lines of an answer that does not end. */
  private String line(MemberProcess member, String request, int number) throws Exception {
    try (InputStream answer =
            http.send(requestOf(member, request), BodyHandlers.ofInputStream()).body();
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(answer, StandardCharsets.UTF_8))) {
      for (int i = 1; i < number; i++) {
        assertThat(lines.readLine()).isNotNull();
      }
      return lines.readLine();
    }
  }

  /** Returns an answer without what differs from cluster to cluster. */
  private static JsonNode plain(String json) throws Exception {
    JsonNode answer = JSON.readTree(json);
    for (JsonNode header : answer.findValues("header")) {
      ((ObjectNode) header).remove(OWN_FIELDS);
    }
    return answer;
  }
}

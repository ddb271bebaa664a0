package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.OnEachServer;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the leader and a follower with the requests of etcd3gw, OpenStack's client for the JSON
 * gateway.
 */
@Tag("long")
final class Etcd3gwIT extends OnEachServer {
  private static final String RECORDING = "/etcd3gw_requests.txt";
  private static final int REQUESTS_MIN = 30;
  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

  /** Refuses a second message after the first, as the client's parser does. */
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Test
  void recordedRequestsGetTheAnswersThatTheClientReads() throws Exception {
    List<String> lines = recording();
    assertThat(lines).hasSizeGreaterThanOrEqualTo(2 * REQUESTS_MIN);
    for (MemberProcess member : cluster.leaderAndFollower()) {
      Map<String, String> values = new HashMap<>();
      for (int i = 0; i < lines.size(); i += 2) {
        String request = lines.get(i);
        for (Map.Entry<String, String> value : values.entrySet()) {
          request = request.replace(value.getKey(), value.getValue());
        }
        HttpResponse<String> response = send(member, request);
        String description = member.name() + ": " + request + " -> " + response.body();
        assertThat(response.statusCode()).as(description).isEqualTo(200);
        compare(
            JSON.readTree(lines.get(i + 1)), JSON.readTree(response.body()), values, description);
      }
      // The client takes other versions for an etcd with another path.
      assertThat(values.get("$version")).matches("3\\.([4-9]|\\d\\d)\\.\\d+");
    }
  }

  /** Returns requests and answers by turns. */
  private static List<String> recording() throws IOException {
    try (InputStream source = Etcd3gwIT.class.getResourceAsStream(RECORDING)) {
      assertThat(source).isNotNull();
      return new String(source.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();
    }
  }

  private HttpResponse<String> send(MemberProcess member, String request) throws Exception {
    String[] parts = request.split(" ", 3);
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create("http://" + member.endpoint() + parts[1]))
            .timeout(ANSWER_MAX)
            .header("User-Agent", "python-requests/2.28.1")
            .header("Accept-Encoding", "gzip, deflate")
            .header("Accept", "*/*");
    HttpRequest built =
        parts.length == 2
            ? builder.GET().build()
            : builder
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(parts[2]))
                .build();
    return http.send(built, BodyHandlers.ofString());
  }

  /** Compares the fields that the recording names, and remembers the values that it names. */
  private static void compare(
      JsonNode expected, JsonNode actual, Map<String, String> values, String description) {
    if (expected.isObject()) {
      assertThat(actual.isObject()).as(description).isTrue();
      for (Map.Entry<String, JsonNode> field : expected.properties()) {
        compare(field.getValue(), actual.path(field.getKey()), values, description);
      }
    } else if (expected.isArray()) {
      assertThat(actual).as(description).hasSameSizeAs(expected);
      for (int i = 0; i < expected.size(); i++) {
        compare(expected.get(i), actual.get(i), values, description);
      }
    } else if (expected.isNull()) {
      assertThat(actual.isMissingNode()).as(description).isTrue();
    } else if (expected.asText().startsWith("$")) {
      assertThat(actual.isTextual()).as(description).isTrue();
      assertThat(actual.asText())
          .as(description)
          .isEqualTo(values.computeIfAbsent(expected.asText(), name -> actual.asText()));
    } else {
      assertThat(actual).as(description).isEqualTo(expected);
    }
  }

  /** The client parses each chunk by itself, so a message must neither be split nor share one. */
  @Test
  void eachMessageOfAWatchIsOneChunk() throws Exception {
    int count = 50;
    // watch_prefix("gw-watched/")
    String body =
        "{\"create_request\": {\"key\": \"Z3ctd2F0Y2hlZC8=\","
            + " \"range_end\": \"Z3ctd2F0Y2hlZDA=\"}}";
    for (MemberProcess member : cluster.leaderAndFollower()) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.clientPort())) {
        socket.setSoTimeout(Math.toIntExact(ANSWER_MAX.toMillis()));
        String request =
            String.join(
                "\r\n",
                "POST /v3/watch HTTP/1.1",
                "Host: " + member.endpoint(),
                "User-Agent: python-requests/2.28.1",
                "Accept-Encoding: gzip, deflate",
                "Accept: */*",
                "Connection: keep-alive",
                "Content-Length: " + body.length(),
                "Content-Type: application/json",
                "",
                body);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        InputStream answer = new BufferedInputStream(socket.getInputStream());
        assertThat(line(answer)).isEqualTo("HTTP/1.1 200 OK");
        String header = line(answer);
        while (!header.isEmpty()) {
          header = line(answer);
        }
        assertThat(message(answer).path("created").asBoolean()).isTrue();

        List<Long> written = new ArrayList<>();
        for (int i = 0; i < count; i++) {
          written.add(Keys.put(member, "gw-watched/" + i, "v"));
        }
        List<Long> observed = new ArrayList<>();
        while (observed.size() < count) {
          for (JsonNode event : message(answer).path("events")) {
            observed.add(event.path("kv").path("mod_revision").asLong());
          }
        }
        assertThat(observed).isEqualTo(written);
      }
    }
  }

  /** Reads one chunk and returns the message in it. */
  private static JsonNode message(InputStream answer) throws IOException {
    int length = Integer.parseInt(line(answer), 16);
    JsonNode message = JSON.readTree(answer.readNBytes(length));
    assertThat(line(answer)).isEmpty();
    assertThat(message.path("result").isObject()).as(message.toString()).isTrue();
    return message.path("result");
  }

  /** Reads a line that ends with CR and LF. */
  private static String line(InputStream answer) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = answer.read(); next != '\n'; next = answer.read()) {
      if (next < 0) {
        throw new EOFException("the member has closed the connection after: " + line);
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }
}

package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the download of mvnw against one server, which is both the origin and the proxy. */
@Timeout(120)
final class FetchTest {
  private static final String CONTENT = "Maven";

  private record Answer(int status, String body) {}

  @TempDir Path directory;

  /** The answers that precede the correct one. */
  private final Queue<Answer> faults = new ConcurrentLinkedQueue<>();

  /** A request to a proxy names the whole URL, and a direct one only the path. */
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private final List<String> logins = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private String address;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    address = "127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      requests.add(exchange.getRequestURI().toString());
      logins.addAll(exchange.getRequestHeaders().getOrDefault("Proxy-authorization", List.of()));
      Answer answer = faults.isEmpty() ? new Answer(200, CONTENT) : faults.remove();
      exchange.getResponseHeaders().add("Proxy-Authenticate", "Basic realm=\"test\"");
      exchange.sendResponseHeaders(answer.status(), 0);
      exchange.getResponseBody().write(bytes(answer.body()));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private HostPrograms.Ended fetch(Map<String, String> variables) throws Exception {
    ProcessBuilder java =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            SourceTree.path("tools/Fetch.java").toString(),
            "http://" + address + "/zip",
            directory.resolve("zip").toString(),
            HexFormat.of().formatHex(MessageDigest.getInstance("SHA-512").digest(bytes(CONTENT))));
    java.environment().clear();
    java.environment().putAll(variables);
    return HostPrograms.attempt("", java);
  }

  @Test
  void anErrorAndAShortFileAreRetried() throws Exception {
    faults.addAll(List.of(new Answer(503, ""), new Answer(200, "Mav")));
    assertThat(fetch(Map.of()).exitCode()).isZero();
    assertThat(directory.resolve("zip")).hasContent(CONTENT);
  }

  @Test
  void aWrongFileIsDeletedAndAMissingFileIsNotRetried() throws Exception {
    faults.addAll(List.of(new Answer(200, "other"), new Answer(404, "")));
    assertThat(fetch(Map.of()).exitCode()).isOne();
    assertThat(requests).hasSize(2);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theProxyGetsTheRequestAndItsPassword() throws Exception {
    faults.add(new Answer(407, ""));
    assertThat(fetch(Map.of("HTTP_PROXY", "http://ann:a%40b+c@" + address + "/")).exitCode())
        .isZero();
    assertThat(requests).containsOnly("http://" + address + "/zip");
    assertThat(logins)
        .containsExactly("Basic " + Base64.getEncoder().encodeToString(bytes("ann:a@b+c")));
  }

  @Test
  void anExemptHostIsAskedDirectly() throws Exception {
    assertThat(fetch(Map.of("all_proxy", address, "no_proxy", ".example, 127.0.0.1")).exitCode())
        .isZero();
    assertThat(requests).containsExactly("/zip");
  }
}

package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.fake.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests which requests are allowed from web pages in a local browser. */
final class BrowserGuardTest {
  @AutoClose
  private static final TestCluster cluster =
      TestCluster.startWith(
          List.of("--cors", "https://console.example", "--host-whitelist", "lease.example"), "n1");

  /** Puts a key as a page would, and returns the answer. */
  private static String put(String host, String... headers) throws IOException {
    return request("POST /v3/kv/put", host, "{\"key\":\"YQ==\"}", headers);
  }

  private static String request(String line, String host, String body, String... headers)
      throws IOException {
    int port = cluster.server("n1").clientPort();
    String more = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
    String head =
        line
            + " HTTP/1.1\r\nHost: "
            + host.replace("PORT", Integer.toString(port))
            + "\r\nConnection: close\r\nContent-Length: "
            + body.length()
            + "\r\n"
            + more.replace("PORT", Integer.toString(port));
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write((head + "\r\n" + body).getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void pagesOfOtherSitesAreRefusedBeforeTheirRequestRuns() throws Exception {
    long before = cluster.replica("n1").revision();
    assertThat(put("localhost:PORT", "Origin: https://evil.example"))
        .startsWith("HTTP/1.1 403 ")
        .contains("--cors=https://evil.example");
    assertThat(put("localhost:PORT", "Origin: null")).startsWith("HTTP/1.1 403 ");
    // Another program's page on the same machine is another site, too.
    assertThat(put("localhost:PORT", "Origin: http://localhost:1")).startsWith("HTTP/1.1 403 ");
    assertThat(cluster.replica("n1").revision()).isEqualTo(before);
  }

  @Test
  void pagesOfNamedSitesAndOfThePortItselfAreServed() throws Exception {
    assertThat(put("localhost:PORT", "Origin: https://console.example"))
        .startsWith("HTTP/1.1 200 ")
        .contains("access-control-allow-origin: https://console.example\r\n");
    assertThat(put("localhost:PORT", "Origin: http://localhost:PORT")).startsWith("HTTP/1.1 200 ");
    assertThat(
            request("OPTIONS /v3/kv/put", "localhost:PORT", "", "Origin: https://console.example"))
        .startsWith("HTTP/1.1 200 ")
        .contains("access-control-allow-headers: accept, content-type, authorization\r\n");
    assertThat(request("OPTIONS /v3/kv/put", "localhost:PORT", "", "Origin: https://evil.example"))
        .startsWith("HTTP/1.1 403 ");
  }

  @Test
  void unknownHostHeaderGets421() throws Exception {
    assertThat(put("evil.example:PORT", "Origin: http://evil.example:PORT"))
        .startsWith("HTTP/1.1 421 ")
        .contains("--host-whitelist=evil.example");
    assertThat(put("evil.example")).startsWith("HTTP/1.1 421 ");
    for (String known :
        List.of("localhost:PORT", "127.0.0.1", "[::1]:PORT", "lease.example:PORT")) {
      assertThat(put(known)).as(known).startsWith("HTTP/1.1 200 ");
    }
  }

  @Test
  void hostIsParsedFromTheAuthority() {
    assertThat(BrowserGuard.hostOf("localhost:2379")).isEqualTo("localhost");
    assertThat(BrowserGuard.hostOf("[::1]:2379")).isEqualTo("::1");
    assertThat(BrowserGuard.hostOf("n1")).isEqualTo("n1");
    assertThat(BrowserGuard.hostOf("")).isEmpty();
    assertThat(BrowserGuard.hostOf("[")).isEqualTo("[");
  }
}

package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that Apache's wrapper gets the mirror and the checksum from mvnw. */
@Timeout(120)
final class MavenDownloadTest {
  @TempDir Path home;

  @Test
  void aWrongFileFromAMirrorIsRefused() throws IOException {
    HttpServer mirror =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    mirror.createContext(
        "/mirror/org/apache/maven/apache-maven/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 1);
            exchange.getResponseBody().write('x');
          }
        });
    ProcessBuilder mvnw = new ProcessBuilder("sh", SourceTree.path("mvnw").toString(), "-v");
    Map<String, String> variables = mvnw.environment();
    variables.put("MVNW_IGNORE_PATH", "true");
    variables.put("MVNW_REPOURL", "http://127.0.0.1:" + mirror.getAddress().getPort() + "/mirror");
    variables.put("MAVEN_USER_HOME", home.toString());
    variables.put("no_proxy", "127.0.0.1");
    mirror.start();
    try {
      HostPrograms.Ended ended = HostPrograms.attempt("", mvnw);

      assertThat(ended.exitCode()).isOne();
      assertThat(ended.output()).contains("Failed to validate Maven distribution SHA-256");
    } finally {
      mirror.stop(0);
    }
  }
}

package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the JSON gateway handles clients that disconnect. */
@Timeout(120)
@Tag("cluster")
final class GatewayIT {
  @TempDir Path home;

  @Test
  void requestsAbandonedDuringAPauseAreNotExecuted() throws Exception {
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "384m", 1)) {
      MemberProcess member = cluster.member(0);
      // In base64: kept, lost.
      try (Socket waiting = new Socket(InetAddress.getLoopbackAddress(), member.clientPort())) {
        member.freeze();
        put(waiting, "a2VwdA==");
        for (int i = 0; i < 10; i++) {
          try (Socket impatient =
              new Socket(InetAddress.getLoopbackAddress(), member.clientPort())) {
            put(impatient, "bG9zdA==");
          }
        }
        member.thaw();
        byte[] answer = waiting.getInputStream().readNBytes(12);
        assertThat(new String(answer, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 200");
      }
      assertThat(Keys.get(member, "kept")).isNotNull();
      // What comes after shows that nothing else is on its way.
      long revision = Keys.put(member, "after", "");
      assertThat(Keys.get(member, "lost")).isNull();
      assertThat(revision).isEqualTo(3);
    }
  }

  private static void put(Socket connection, String key) throws IOException {
    String json = "{\"key\":\"" + key + "\"}";
    String request =
        "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
            + json.length()
            + "\r\n\r\n"
            + json;
    connection.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
  }
}

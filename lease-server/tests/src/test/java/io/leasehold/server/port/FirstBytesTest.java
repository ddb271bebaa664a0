package io.leasehold.server.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.leasehold.server.fake.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Tests the client port's responses to clients that do not use gRPC. */
@Isolated // reads the log of the whole JVM
final class FirstBytesTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1");

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.server("n1").clientPort());
    socket.setSoTimeout(10_000);
    return socket;
  }

  /** Sends requests that end with "Connection: close" and returns all answers. */
  private String answers(String requests) throws IOException {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String page(String path) throws IOException {
    return answers("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
  }

  @Test
  void probesFindEtcdsPagesOverHttp1() throws Exception {
    assertThat(page("/health"))
        .startsWith("HTTP/1.1 200 OK\r\n")
        .endsWith("\r\n\r\n{\"health\":\"true\",\"reason\":\"\"}");
    assertThat(page("/version"))
        .contains("content-type: application/json\r\n")
        .endsWith("\r\n\r\n{\"etcdserver\":\"3.5.30\",\"etcdcluster\":\"3.5.0\"}");
    assertThat(page("/metrics")).contains("leasehold_leases 0.0\n");
    assertThat(page("/readyz?verbose")).endsWith("[+]linearizable_read ok\nok\n");
  }

  @Test
  void healthWithoutALeaderReturnsEtcdsError() throws Exception {
    cluster.elect(null);
    assertThat(page("/health"))
        .startsWith("HTTP/1.1 503 ")
        .endsWith("{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}");
    assertThat(page("/health?serializable=true")).startsWith("HTTP/1.1 200 OK\r\n");
  }

  @Test
  void unknownPathExplainsWhatThePortIsFor() throws Exception {
    assertThat(page("/"))
        .startsWith("HTTP/1.1 404 ")
        .contains("gRPC, which needs HTTP/2, and as JSON");
    String post =
        "POST /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
            + "Content-Length: 2\r\n\r\n{}";
    assertThat(answers(post)).startsWith("HTTP/1.1 405 ").contains("allow: GET\r\n");
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrderAndTheirBodiesDrained() throws Exception {
    String answers =
        answers(
            "GET /health HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}"
                + "GET /nothing HTTP/1.1\r\nHost: localhost\r\n\r\n"
                + "GET /version HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
    assertThat(answers)
        .containsSubsequence(
            "HTTP/1.1 200 OK", "\"health\"", "HTTP/1.1 404 ", "HTTP/1.1 200 OK", "etcdserver");
  }

  @Test
  void aRequestWithALongBodyIsAnsweredBeforeItIsReadAndIsTheLast() throws Exception {
    String begin = "GET /version HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\n";
    assertThat(answers(begin + "x".repeat(1_000_000)))
        .startsWith("HTTP/1.1 200 OK\r\n")
        .contains("connection: close\r\n");
  }

  @Test
  void aTlsClientFailsAtOnceAndTheLogSaysWhyOnce() throws Exception {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger log = (Logger) LoggerFactory.getLogger(TlsRefusal.class);
    log.addAppender(lines);
    try {
      for (int i = 0; i < 3; i++) {
        try (Socket plain = connect();
            SSLSocket socket =
                (SSLSocket)
                    ((SSLSocketFactory) SSLSocketFactory.getDefault())
                        .createSocket(plain, "localhost", plain.getPort(), true)) {
          assertThatThrownBy(socket::startHandshake)
              .isInstanceOf(SSLException.class)
              .hasMessageContaining("handshake_failure");
        }
      }
      assertThat(lines.list)
          .singleElement()
          .extracting(ILoggingEvent::getFormattedMessage)
          .asString()
          .contains("tried TLS", "the client must use http://");
    } finally {
      log.detachAppender(lines);
    }
  }

  @Test
  void thePrefaceOfHttp2MayComeByteByByte() throws Exception {
    try (Socket socket = connect()) {
      socket.setTcpNoDelay(true);
      for (byte letter : "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII)) {
        socket.getOutputStream().write(letter);
      }
      InputStream in = socket.getInputStream();
      // The member's settings: a frame of type 4 on stream 0.
      assertThat(in.readNBytes(9)[3]).isEqualTo((byte) 4);
    }
  }
}

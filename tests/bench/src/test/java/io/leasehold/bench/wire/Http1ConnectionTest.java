package io.leasehold.bench.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the HTTP/1.1 client against an in-process JDK server. */
@Timeout(60)
@Tag("tools")
final class Http1ConnectionTest {
  private static final String PATH = "/v3/kv/put";
  private static final String LEAVE = "leave";
  private static final String REFUSE = "refuse";

  /** The outcome of a request; a status of 0 if it has no answer. */
  private record Outcome(int status, String text) {}

  private final LoadEventLoops loops = new LoadEventLoops(1);
  private final EventLoop loop = loops.all().get(0);
  private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
  private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();
  private final Set<InetSocketAddress> clients = ConcurrentHashMap.newKeySet();
  private HttpServer server;
  private Http1Connection connection;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(PATH, this::answer);
    server.start();
    connection = new Http1Connection(loop, server.getAddress(), null, PATH);
  }

  private void answer(HttpExchange exchange) throws IOException {
    String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    requests.add(exchange.getRequestMethod() + " " + request);
    clients.add(exchange.getRemoteAddress());
    if (request.equals(LEAVE)) {
      exchange.getResponseHeaders().set("Connection", "close");
    }
    byte[] answer = ("answer to " + request).getBytes(StandardCharsets.UTF_8);
    // A length of 0 stands for chunks.
    exchange.sendResponseHeaders(request.equals(REFUSE) ? 404 : 200, 0);
    exchange.getResponseBody().write(answer);
    exchange.close();
  }

  @AfterEach
  void close() {
    loop.execute(connection::close);
    loops.close();
    server.stop(0);
  }

  private Outcome post(String content) throws InterruptedException {
    loop.execute(
        () ->
            connection.post(
                content.getBytes(StandardCharsets.UTF_8),
                new Http1Connection.Listener() {
                  @Override
                  public void answered(int status, byte[] refusal, long nowNanos) {
                    outcomes.add(new Outcome(status, new String(refusal, StandardCharsets.UTF_8)));
                  }

                  @Override
                  public void unanswered(String reason, long nowNanos) {
                    outcomes.add(new Outcome(0, reason));
                  }
                }));
    Outcome outcome = outcomes.poll(30, TimeUnit.SECONDS);
    assertThat(outcome).as("outcome of " + content).isNotNull();
    return outcome;
  }

  @Test
  void requestsShareOneConnection() throws Exception {
    for (int i = 1; i <= 5; i++) {
      assertThat(post("{" + i + "}")).isEqualTo(new Outcome(200, ""));
      assertThat(requests.remove()).isEqualTo("POST {" + i + "}");
    }
    assertThat(clients).hasSize(1);
  }

  @Test
  void errorResponseCarriesStatusAndBody() throws Exception {
    assertThat(post(REFUSE)).isEqualTo(new Outcome(404, "answer to refuse"));
    assertThat(post("next")).isEqualTo(new Outcome(200, ""));
  }

  @Test
  void connectionThatTheServerClosesIsReplaced() throws Exception {
    assertThat(post(LEAVE)).isEqualTo(new Outcome(200, ""));
    assertThat(post("next")).isEqualTo(new Outcome(200, ""));
    assertThat(clients).hasSize(2);
  }

  @Test
  void requestToAnUnreachableServerFails() throws Exception {
    server.stop(0);
    Outcome outcome = post("lost");
    assertThat(outcome.status()).isZero();
    assertThat(outcome.text()).startsWith("cannot connect: ");
  }

  @Test
  void stubServerSpeaksHttp1() throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    StubServer.Answers answers =
        (path, in, begin, length) -> {
          byte[] content = ByteBufUtil.getBytes(in, begin, length);
          heard.add(path + " " + new String(content, StandardCharsets.UTF_8));
          return content;
        };
    try (StubServer stubServer = new StubServer(loops, answers)) {
      connection =
          new Http1Connection(
              loop,
              new InetSocketAddress(InetAddress.getLoopbackAddress(), stubServer.port()),
              null,
              PATH);
      for (int i = 1; i <= 3; i++) {
        assertThat(post("{" + i + "}")).isEqualTo(new Outcome(200, ""));
        assertThat(heard.remove()).isEqualTo(PATH + " {" + i + "}");
      }
    }
  }
}

package io.leasehold.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Status;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.load.Load;
import io.leasehold.bench.wire.Http1Connection;
import io.leasehold.bench.wire.LoadEventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("tools")
final class JsonLaneTest {
  private static final String PATH = "/v3/lease/revoke";

  /** Request 3 is refused as the gateway does it, and request 5 as something before it may do. */
  @Test
  void refusalsAreCountedByTheirCode() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(PATH, JsonLaneTest::answer);
    server.start();
    try (LoadEventLoops loops = new LoadEventLoops(1)) {
      Http1Connection connection =
          new Http1Connection(loops.all().get(0), server.getAddress(), null, PATH);
      JsonLane lane =
          new JsonLane(
              connection,
              Tickets.upTo(8),
              i -> Long.toString(i).getBytes(StandardCharsets.US_ASCII));
      Load load = Load.closedLoop(List.of(lane));
      assertThat(load.run(Duration.ofSeconds(30), Load.Progress.NONE)).isFalse();
      IntervalStats account = load.cut();
      load.stop();
      assertThat(account.operations()).isEqualTo(6);
      assertThat(account.errors())
          .isEqualTo(Map.of(Status.Code.NOT_FOUND, 1L, Status.Code.UNKNOWN, 1L));
      assertThat(account.firstError()).startsWith("NOT_FOUND: HTTP 404: ").contains("no lease");
    } finally {
      server.stop(0);
    }
  }

  private static void answer(HttpExchange exchange) throws IOException {
    String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    int status = 200;
    String text = "{}";
    if (request.equals("3")) {
      status = 404;
      text = "{\"error\":\"no lease\",\"code\":5,\"message\":\"no lease\"}";
    } else if (request.equals("5")) {
      status = 502;
      text = "<html>bad gateway</html>";
    }
    byte[] answer = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, answer.length);
    exchange.getResponseBody().write(answer);
    exchange.close();
  }
}

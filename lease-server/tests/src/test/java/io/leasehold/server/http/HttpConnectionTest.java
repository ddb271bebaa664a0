package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests HTTP/1.1 handling on an in-memory connection, with requests given as text. */
final class HttpConnectionTest {
  private static final String GET = " HTTP/1.1\r\nHost: localhost\r\n\r\n";

  /** What the service was given, in its order. */
  private final List<HttpExchange> begun = new ArrayList<>();

  /** What became of bodies and clients. */
  private final List<String> heard = new ArrayList<>();

  private final EmbeddedChannel channel =
      new EmbeddedChannel(HttpConnection.handlers(this::begin).toArray(ChannelHandler[]::new));

  @AfterEach
  void end() {
    channel.unsafe().close(channel.unsafe().voidPromise());
    channel.releaseOutbound();
  }

  private HttpExchange.Listener begin(HttpExchange exchange) {
    begun.add(exchange);
    return new HttpExchange.Listener() {
      @Override
      public void bodyPart(ByteBuf bytes) {
        heard.add(bytes.toString(StandardCharsets.UTF_8));
      }

      @Override
      public void bodyEnded() {
        heard.add("end");
      }

      @Override
      public void abandoned() {
        heard.add("abandoned");
      }
    };
  }

  private void send(String text) {
    channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
  }

  private static void answer(HttpExchange exchange, String text) {
    exchange.send(Page.text(HttpResponseStatus.OK.code(), text));
  }

  /** Returns what has left the connection since the last time. */
  private String sent() {
    StringBuilder text = new StringBuilder();
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      text.append(part.toString(StandardCharsets.UTF_8));
      part.release();
    }
    return text.toString();
  }

  @Test
  void pipelinedRequestsAreServedInOrder() {
    send("GET /1" + GET + "GET /2" + GET);
    assertThat(begun).extracting(HttpExchange::path).containsExactly("/1");
    answer(begun.get(0), "one");
    assertThat(begun).extracting(HttpExchange::path).containsExactly("/1", "/2");
    answer(begun.get(1), "two");
    assertThat(sent()).containsSubsequence("200 OK", "\r\n\r\none", "200 OK", "\r\n\r\ntwo");
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void bodiesComeAsTheyAreReadAndChunksAreJoined() {
    send("POST /1 HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n");
    send("2\r\nde\r\n");
    assertThat(heard).containsExactly("abc", "de");
    send("0\r\n\r\n");
    assertThat(heard).containsExactly("abc", "de", "end");
  }

  @Test
  void clientThatExpectsContinueReceivesIt() {
    String head = "POST /1 HTTP/1.1\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n";
    send(head);
    assertThat(sent()).isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");
    send("{}");
    assertThat(heard).containsExactly("{}", "end");
    answer(begun.get(0), "done");
    assertThat(sent()).startsWith("HTTP/1.1 200 OK\r\n").doesNotContain("connection: close");
  }

  @Test
  void headHasTheLengthAndNoBody() {
    send("HEAD /1" + GET);
    answer(begun.get(0), "four");
    assertThat(sent()).contains("content-length: 4\r\n").endsWith("\r\n\r\n");
  }

  @Test
  void streamedResponsesAreChunkedExceptForHttp10() {
    send("GET /1" + GET);
    begun.get(0).start(HttpResponseStatus.OK, "text/plain");
    begun.get(0).write(Unpooled.copiedBuffer("ab", StandardCharsets.US_ASCII));
    begun.get(0).flush();
    assertThat(sent()).contains("transfer-encoding: chunked\r\n").endsWith("\r\n\r\n2\r\nab\r\n");
    assertThat(begun.get(0).end().isSuccess()).isTrue();
    assertThat(sent()).isEqualTo("0\r\n\r\n");

    send("GET /2 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
    begun.get(1).start(HttpResponseStatus.OK, "text/plain");
    begun.get(1).write(Unpooled.copiedBuffer("ab", StandardCharsets.US_ASCII));
    assertThat(begun.get(1).end().isSuccess()).isTrue();
    assertThat(sent()).doesNotContain("chunked").endsWith("\r\n\r\nab");
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void clientThatDoesNotReadGetsNoFurtherResponses() {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    channel.runPendingTasks();
    send("GET /1" + GET);
    assertThat(begun).isEmpty();
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
    channel.runPendingTasks();
    assertThat(begun).hasSize(1);
  }

  @Test
  void aLengthThatIsNoNumberIsRefused() {
    send("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: abc\r\n\r\n");
    assertThat(sent()).startsWith("HTTP/1.1 400 ").contains("connection: close\r\n");
  }

  @Test
  void oversizedOrMalformedRequestGetsASpecificError() {
    send("GET /" + "x".repeat(HttpConnection.LINE_BYTES_MAX) + GET);
    assertThat(sent()).startsWith("HTTP/1.1 414 ").contains("connection: close\r\n");
    assertThat(channel.isOpen()).isFalse();

    EmbeddedChannel second =
        new EmbeddedChannel(HttpConnection.handlers(this::begin).toArray(ChannelHandler[]::new));
    String header = "GET / HTTP/1.1\r\nX: " + "x".repeat(HttpConnection.HEADER_BYTES_MAX);
    second.writeInbound(Unpooled.copiedBuffer(header + "\r\n\r\n", StandardCharsets.US_ASCII));
    ByteBuf refusal = second.readOutbound();
    assertThat(refusal.toString(StandardCharsets.US_ASCII)).startsWith("HTTP/1.1 431 ");
    refusal.release();
    second.releaseOutbound();
    assertThat(begun).isEmpty();
  }

  @Test
  void requestsBeyondTheLimitAreRefusedAfterTheOthersWereAnswered() {
    send(("GET /1" + GET).repeat(HttpConnection.WAITING_REQUESTS_MAX + 10));
    for (int i = 0; i < begun.size(); i++) {
      answer(begun.get(i), "x");
    }
    // One was served while the others waited.
    assertThat(begun).hasSize(HttpConnection.WAITING_REQUESTS_MAX + 1);
    assertThat(sent()).containsOnlyOnce("HTTP/1.1 429 ").endsWith("requests are waiting\n");
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void theEndOfTheConnectionAbandonsTheRequestUnderWay() {
    send("GET /1" + GET);
    channel.unsafe().close(channel.unsafe().voidPromise());
    channel.runPendingTasks();
    assertThat(heard).containsExactly("end", "abandoned");
    answer(begun.get(0), "too late");
    assertThat(sent()).isEmpty();
  }

  @Test
  void closeWaitsForTheResponseInProgress() {
    send("GET /1" + GET);
    ChannelFuture closed = channel.close();
    assertThat(channel.isOpen()).isTrue();
    answer(begun.get(0), "last");
    assertThat(sent()).contains("connection: close\r\n").endsWith("last");
    assertThat(closed.isSuccess()).isTrue();
  }

  @Test
  void silenceEndsTheConnectionBetweenRequestsAndNeverDuringAnAnswer() {
    channel.freezeTime();
    send("GET /1" + GET);
    passMinutes(60);
    answer(begun.get(0), "late");
    assertThat(sent()).endsWith("late");

    send("POST /2 HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{");
    passMinutes(10);
    assertThat(sent()).startsWith("HTTP/1.1 408 ");
    assertThat(heard).endsWith("{", "abandoned");
    assertThat(channel.isOpen()).isFalse();
  }

  private void passMinutes(int minutes) {
    for (int i = 0; i < minutes; i++) {
      channel.advanceTimeBy(1, TimeUnit.MINUTES);
      channel.runScheduledPendingTasks();
    }
  }
}

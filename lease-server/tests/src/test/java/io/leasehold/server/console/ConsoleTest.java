package io.leasehold.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.leasehold.server.http.HttpConnection;
import io.leasehold.server.http.HttpExchange;
import io.leasehold.server.http.HttpService;
import io.leasehold.server.http.Page;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests serving the console's files, over in-memory connections. */
final class ConsoleTest {
  private static final Path SOURCES = Path.of("../src/main/console");
  private static final Pattern REFERENCE =
      Pattern.compile("(?:from |href=|src=)\"(?:\\./)?([\\w.]+)\"");

  private static final InetSocketAddress LOOPBACK =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 2379);
  private static final InetSocketAddress NETWORK = new InetSocketAddress("10.0.0.7", 2379);

  /** Returns the answer to a request that came in on an address of the member. */
  private static String answer(
      InetSocketAddress address, boolean checksPermissions, String line, String... headers) {
    HttpService service = new Console(() -> checksPermissions).beside(ConsoleTest::other);
    EmbeddedChannel channel =
        new EmbeddedChannel(HttpConnection.handlers(service).toArray(ChannelHandler[]::new)) {
          @Override
          protected SocketAddress localAddress0() {
            return address;
          }
        };
    String more = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
    channel.writeInbound(
        Unpooled.copiedBuffer(
            line + " HTTP/1.1\r\nHost: localhost\r\n" + more + "\r\n", StandardCharsets.US_ASCII));
    StringBuilder text = new StringBuilder();
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      text.append(part.toString(StandardCharsets.UTF_8));
      part.release();
    }
    channel.unsafe().close(channel.unsafe().voidPromise());
    return text.toString();
  }

  private static HttpExchange.Listener other(HttpExchange exchange) {
    exchange.send(Page.text(200, "other"));
    return HttpExchange.SKIPS_BODY;
  }

  @Test
  void everyFileIsServedAndRefersToNothingElse() throws IOException {
    try (Stream<Path> files = Files.list(SOURCES)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrderElementsOf(Console.FILES);
    }
    int references = 0;
    for (String file : Console.FILES) {
      String text = Files.readString(SOURCES.resolve(file));
      assertThat(answer(LOOPBACK, false, "GET /ui/" + file)).as(file).endsWith(text);
      Matcher reference = REFERENCE.matcher(text);
      while (reference.find()) {
        references++;
        assertThat(answer(LOOPBACK, false, "GET /ui/" + reference.group(1)))
            .as("%s refers to %s", file, reference.group(1))
            .startsWith("HTTP/1.1 200 OK\r\n");
      }
    }
    assertThat(references).isGreaterThan(Console.FILES.size());
  }

  @Test
  void pagesHaveAStrictContentSecurityPolicy() {
    assertThat(answer(LOOPBACK, false, "GET /ui/"))
        .contains("content-type: text/html; charset=utf-8\r\n")
        .contains("content-security-policy: default-src 'none'; script-src 'self'; ")
        .contains(
            "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'")
        .contains("x-content-type-options: nosniff\r\n")
        .doesNotContain("set-cookie");
    assertThat(answer(LOOPBACK, false, "GET /ui/uplot.js"))
        .contains("content-type: text/javascript; charset=utf-8\r\n")
        .endsWith("export default uPlot;\n");
  }

  @Test
  void remoteAccessIsForbiddenUntilAuthIsEnabled() {
    for (String path : List.of("/ui", "/ui/", "/ui/app.js")) {
      assertThat(answer(NETWORK, false, "GET " + path))
          .startsWith("HTTP/1.1 403 ")
          .contains("leasectl auth enable");
      assertThat(answer(NETWORK, true, "GET " + path)).doesNotContain(" 403 ");
    }
  }

  @Test
  void browserRequestForTheRootIsRedirectedToTheConsole() {
    assertThat(answer(LOOPBACK, false, "GET /", "Accept: text/html,*/*;q=0.8"))
        .startsWith("HTTP/1.1 307 ")
        .contains("location: /ui/\r\n");
    assertThat(answer(LOOPBACK, false, "GET /ui")).contains("location: /ui/\r\n");
    assertThat(answer(LOOPBACK, false, "GET /", "Accept: */*")).endsWith("other");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET /ui/../pom.xml", "GET /ui/%2e%2e/Console.class", "GET /ui/none.js"})
  void unknownPathsAndMethodsAreRejected(String line) {
    assertThat(answer(LOOPBACK, false, line)).startsWith("HTTP/1.1 404 ");
    assertThat(answer(LOOPBACK, false, "POST /ui/app.js")).startsWith("HTTP/1.1 405 ");
    assertThat(answer(LOOPBACK, false, "GET /uix")).endsWith("other");
  }
}

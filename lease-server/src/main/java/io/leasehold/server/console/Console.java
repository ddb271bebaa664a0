package io.leasehold.server.console;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.leasehold.server.http.HttpExchange;
import io.leasehold.server.http.HttpService;
import io.leasehold.server.http.Page;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Serves the static files of the web console for operators, from memory. While permissions are not
 * enforced, any client of the port could use it, so only clients on this machine are served. Any
 * event loop.
 */
public final class Console implements HttpService {
  private static final String ROOT = "/";
  private static final String PATH = "/ui";
  private static final String PATHS = "/ui/";

  /** Nothing from elsewhere is loaded or run, and the scripts cannot turn text into HTML. */
  private static final String CONTENT_POLICY =
      String.join(
          "; ",
          "default-src 'none'",
          "script-src 'self'",
          "style-src 'self'",
          "img-src 'self'",
          "connect-src 'self'",
          "base-uri 'none'",
          "form-action 'none'",
          "frame-ancestors 'none'",
          "require-trusted-types-for 'script'",
          "trusted-types 'none'");

  private static final Map<String, String> CONTENT_TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  static final List<String> FILES =
      List.of(
          "index.html",
          "style.css",
          "icon.svg",
          "api.js",
          "app.js",
          "chart.js",
          "cluster.js",
          "confirm.js",
          "diagnosis.js",
          "dom.js",
          "durations.js",
          "events.js",
          "freshness.js",
          "handover.js",
          "header.js",
          "history.js",
          "holder.js",
          "holds.js",
          "leases.js",
          "locks.js",
          "login.js",
          "members.js",
          "name.js",
          "pace.js",
          "partitions.js",
          "permissions.js",
          "rows.js",
          "runs.js",
          "search.js",
          "status.js",
          "text.js");

  /** In the jar of uPlot, whose version it names. */
  private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/uPlot.";

  private final BooleanSupplier isOpen;
  private final Map<String, Page> pages = new HashMap<>();

  /**
   * @param isOpen whether permissions are enforced, or a setting opens it to all clients
   */
  public Console(BooleanSupplier isOpen) {
    this.isOpen = isOpen;
    FILES.forEach(file -> add(file, read(file)));
    add("", read("index.html"));
    add("uplot.css", read(UPLOT + "min.css"));
    // uPlot's minified script sets a variable; the export makes it a module.
    add("uplot.js", read(UPLOT + "iife.min.js") + "\nexport default uPlot;\n");
  }

  private void add(String file, String text) {
    String extension = file.isEmpty() ? "html" : file.substring(file.indexOf('.') + 1);
    pages.put(PATHS + file, Page.ok(CONTENT_TYPES.getOrDefault(extension, ""), text));
  }

  private static String read(String resource) {
    try (InputStream in = Console.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException(resource + " is missing: the build copies it");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns this service with a fallback for paths outside the console. */
  public HttpService beside(HttpService others) {
    return exchange -> isConsole(exchange) ? begin(exchange) : others.begin(exchange);
  }

  /** Entering just the port's address in a browser also opens the console. */
  private static boolean isConsole(HttpExchange exchange) {
    String path = exchange.path();
    return path.equals(PATH)
        || path.startsWith(PATHS)
        || (path.equals(ROOT)
            && exchange.request().headers().get(HttpHeaderNames.ACCEPT, "").contains("text/html"));
  }

  @Override
  public HttpExchange.Listener begin(HttpExchange exchange) {
    HttpMethod method = exchange.request().method();
    Page page = pages.get(exchange.path());
    exchange
        .headers()
        .set("content-security-policy", CONTENT_POLICY)
        .set("cross-origin-opener-policy", "same-origin")
        .set("cross-origin-resource-policy", "same-origin")
        .set("referrer-policy", "no-referrer")
        .set("x-content-type-options", "nosniff")
        // Files of two releases do not fit together.
        .set(HttpHeaderNames.CACHE_CONTROL, "no-cache");
    if (!method.equals(HttpMethod.GET) && !method.equals(HttpMethod.HEAD)) {
      exchange.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
      exchange.send(Page.text(HttpResponseStatus.METHOD_NOT_ALLOWED.code(), "only GET\n"));
    } else if (!isOpen.getAsBoolean() && !isOnLoopback(exchange.channel())) {
      exchange.send(
          Page.text(
              HttpResponseStatus.FORBIDDEN.code(),
              "Authentication is disabled, so the console is served on loopback only.\n"
                  + "Open it on this member's machine, or through ssh -L;"
                  + " or add users and run: leasectl auth enable\n"
                  + "For a published port of a container, set LEASEHOLD_OPEN_CONSOLE=true.\n"));
    } else if (exchange.path().equals(PATH) || exchange.path().equals(ROOT)) {
      exchange.headers().set(HttpHeaderNames.LOCATION, PATHS);
      exchange.send(HttpResponseStatus.TEMPORARY_REDIRECT, "text/plain", Unpooled.EMPTY_BUFFER);
    } else if (page == null) {
      exchange.send(Page.text(HttpResponseStatus.NOT_FOUND.code(), "see " + PATHS + "\n"));
    } else {
      exchange.send(page);
    }
    return HttpExchange.SKIPS_BODY;
  }

  private static boolean isOnLoopback(Channel connection) {
    return connection.localAddress() instanceof InetSocketAddress address
        && address.getAddress().isLoopbackAddress();
  }
}

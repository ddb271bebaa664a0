package io.leasehold.server.http;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rejects cross-origin browser requests.
 *
 * <p>A page can send requests to any port that the browser's machine reaches, including loopback.
 * The browser names the page's site in {@code Origin}. With DNS rebinding, another site appears to
 * be same-origin, so only known host names are trusted. Immutable.
 */
public final class BrowserGuard implements HttpService {
  private static final String ANY = "*";
  private static final String LOCALHOST = "localhost";
  private static final String METHODS = "POST, GET, OPTIONS, PUT, DELETE";
  private static final String HEADERS = "accept, content-type, authorization";

  private final Set<String> origins;
  private final Set<String> hosts;
  private final HttpService guarded;

  /**
   * @param origins sites whose pages are served, such as {@code https://console.example}; {@code *}
   *     for all
   * @param hosts host names of this port, besides {@code localhost}; {@code *} for all
   */
  public BrowserGuard(Collection<String> origins, Collection<String> hosts, HttpService guarded) {
    this.origins = lowerCase(origins);
    this.hosts = lowerCase(hosts);
    this.guarded = guarded;
  }

  private static Set<String> lowerCase(Collection<String> names) {
    return names.stream()
        .map(name -> name.toLowerCase(Locale.ROOT))
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public HttpExchange.Listener begin(HttpExchange exchange) {
    HttpHeaders headers = exchange.request().headers();
    String authority = headers.get(HttpHeaderNames.HOST, "").toLowerCase(Locale.ROOT);
    String host = hostOf(authority);
    if (!isServed(host, exchange)) {
      exchange.send(
          Page.text(
              HttpResponseStatus.MISDIRECTED_REQUEST.code(),
              "This loopback port does not allow the host "
                  + host
                  + ".\nIf that name refers to this member, start the member with --host-whitelist="
                  + host
                  + ", or enable TLS.\nThis check stops web pages in a local browser from using the port.\n"));
      return HttpExchange.SKIPS_BODY;
    }
    @Nullable String origin = headers.get(HttpHeaderNames.ORIGIN);
    if (origin != null && !allow(origin.toLowerCase(Locale.ROOT), authority, host, exchange)) {
      exchange.send(
          Page.text(
              HttpResponseStatus.FORBIDDEN.code(),
              "Origin "
                  + origin
                  + " is not allowed to use this port. To allow it, start the member with --cors="
                  + origin
                  + "\n"));
      return HttpExchange.SKIPS_BODY;
    }
    if (exchange.request().method().equals(HttpMethod.OPTIONS)) {
      exchange.send(HttpResponseStatus.OK, "text/plain", Unpooled.EMPTY_BUFFER);
      return HttpExchange.SKIPS_BODY;
    }
    return guarded.begin(exchange);
  }

  /**
   * Returns whether requests for a host are accepted. They can be rejected only on loopback without
   * TLS.
   */
  private boolean isServed(String host, HttpExchange exchange) {
    return host.isEmpty() // which no browser sends
        || hosts.contains(ANY)
        || hosts.contains(host)
        || isLoopback(host)
        || isSecured(exchange)
        || !(exchange.channel().localAddress() instanceof InetSocketAddress address)
        || !address.getAddress().isLoopbackAddress();
  }

  private boolean allow(String origin, String authority, String host, HttpExchange exchange) {
    boolean isNamed = origins.contains(ANY) || origins.contains(origin);
    if (isNamed) {
      exchange
          .headers()
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origins.contains(ANY) ? ANY : origin)
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, METHODS)
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, HEADERS)
          .set(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
    }
    // With TLS the browser has seen a certificate for the name.
    boolean isOwnName =
        hosts.contains(host) || isLoopback(host) || isAddress(host) || isSecured(exchange);
    return isNamed || (isOwnName && origin.endsWith("://" + authority));
  }

  /**
   * Returns whether the request comes from a page that this port did not serve over TLS. An allowed
   * site may use the port, but cannot authenticate with the browser's certificate.
   */
  public static boolean isOfOtherSite(HttpExchange exchange) {
    HttpHeaders headers = exchange.request().headers();
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    return origin != null
        && !origin.equalsIgnoreCase("https://" + headers.get(HttpHeaderNames.HOST, ""));
  }

  private static boolean isSecured(HttpExchange exchange) {
    return exchange.channel().pipeline().get(SslHandler.class) != null;
  }

  private static boolean isLoopback(String host) {
    return host.equals(LOCALHOST)
        || host.endsWith("." + LOCALHOST)
        || host.equals("::1")
        || (host.startsWith("127.") && NetUtil.isValidIpV4Address(host));
  }

  private static boolean isAddress(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }

  /** Returns the host of {@code host:port}, an IPv6 address without its brackets. */
  static String hostOf(String authority) {
    int bracket = authority.indexOf(']');
    if (authority.startsWith("[") && bracket > 0) {
      return authority.substring(1, bracket);
    }
    int colon = authority.indexOf(':');
    return colon < 0 ? authority : authority.substring(0, colon);
  }
}

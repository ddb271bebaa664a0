package io.leasehold.server.config;

import io.leasehold.server.config.Settings.Setting;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds a listen or advertise URL from the settings: {@code http://host:port}, or {@code https} for
 * TLS.
 *
 * @param host name or address; without brackets if an IPv6 address
 * @param port 0 for any free port
 */
public record HttpUrl(String host, int port, boolean isTls) {
  private static final int PORT_MAX = 65_535;

  /** Creates a plain-text URL for an address. */
  public HttpUrl(String host, int port) {
    this(host, port, false);
  }

  @Override
  public String toString() {
    return (isTls ? "https://" : "http://") + address();
  }

  /** Returns host and port without the scheme. */
  String address() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }

  /** Returns whether the host is a wildcard address, usable only for listening. */
  public boolean isWildcard() {
    return host.equals("0.0.0.0")
        || (host.indexOf(':') >= 0 && host.chars().allMatch(c -> c == ':' || c == '0'));
  }

  /** Returns whether the host is loopback, judging by its name. */
  public boolean isLoopback() {
    return host.equals("localhost") || host.startsWith("127.") || host.equals("::1");
  }

  /** Returns the same URL with the port assigned for port 0. */
  public HttpUrl withPort(int actualPort) {
    return new HttpUrl(host, actualPort, isTls);
  }

  static List<HttpUrl> listOf(Setting setting) throws ConfigurationException {
    List<HttpUrl> urls = new ArrayList<>();
    for (String part : setting.value().split(",", -1)) {
      if (!part.isBlank()) {
        urls.add(of(part.strip(), setting));
      }
    }
    return urls;
  }

  static HttpUrl of(String text, Setting setting) throws ConfigurationException {
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException e) {
      throw wrong(setting, text, "is not a URL", "write http://HOST:PORT");
    }
    boolean isTls = "https".equalsIgnoreCase(uri.getScheme());
    if (!isTls && !"http".equalsIgnoreCase(uri.getScheme())) {
      throw wrong(setting, text, "is not an http URL", "write http://HOST:PORT");
    }
    String host = uri.getHost();
    if (host == null || host.isEmpty() || uri.getUserInfo() != null) {
      throw text.indexOf("::") >= 0 && text.indexOf('[') < 0
          ? wrong(setting, text, "has an IPv6 address without brackets", "write http://[::1]:PORT")
          : wrong(setting, text, "names no host", "write http://HOST:PORT");
    }
    if (uri.getPort() < 0 || uri.getPort() > PORT_MAX) {
      throw wrong(setting, text, "has no port between 0 and 65535", "write http://HOST:PORT");
    }
    boolean hasPath =
        uri.getPath() != null && !uri.getPath().isEmpty() && !uri.getPath().equals("/");
    if (hasPath || uri.getQuery() != null || uri.getFragment() != null) {
      throw wrong(setting, text, "has something after the port", "write http://HOST:PORT");
    }
    return new HttpUrl(
        host.startsWith("[") ? host.substring(1, host.length() - 1) : host, uri.getPort(), isTls);
  }

  private static ConfigurationException wrong(
      Setting setting, String text, String what, String advice) {
    String whole = setting.value().equals(text) ? "" : text + " ";
    return new ConfigurationException(
        setting.origin() + " " + setting.value() + ": " + whole + what + "; " + advice);
  }
}

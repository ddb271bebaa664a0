package io.leasehold.server.config;

import io.leasehold.net.Address;
import io.leasehold.server.config.Settings.Setting;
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
    if (text.contains("@")) {
      // The value is not repeated, since it may contain a password.
      throw new ConfigurationException(
          setting.origin() + ": a URL has a user; use http://HOST:PORT");
    }
    try {
      Address address = Address.parseUrl(text);
      return new HttpUrl(address.host(), address.port(), address.isTls());
    } catch (IllegalArgumentException e) {
      throw wrong(setting, text, String.valueOf(e.getMessage()), "use http://HOST:PORT");
    }
  }

  private static ConfigurationException wrong(
      Setting setting, String text, String what, String advice) {
    String whole = setting.value().equals(text) ? "" : text + " ";
    return new ConfigurationException(
        setting.origin() + " " + setting.value() + ": " + whole + what + "; " + advice);
  }
}

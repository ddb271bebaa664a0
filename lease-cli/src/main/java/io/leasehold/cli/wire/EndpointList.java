package io.leasehold.cli.wire;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * Parses member endpoints given as {@code host:port} or as URLs. An IPv6 address with a port needs
 * brackets, {@code [::1]:2379}; a bare one, {@code ::1}, means port 2379.
 */
public final class EndpointList {
  private static final String TLS = "https://";
  private static final String PLAIN = "http://";
  private static final String IPV6_PORT = ":2379";

  private EndpointList() {}

  /**
   * Reads a list such as {@code 127.0.0.1:2379,https://other:2379}.
   *
   * @throws IllegalArgumentException with the reason, if an endpoint is invalid
   */
  public static List<String> parse(String list) {
    List<String> endpoints = new ArrayList<>();
    for (String one : list.split(",", -1)) {
      String endpoint = one.strip();
      if (!isHost(host(endpoint)) || port(endpoint).isEmpty()) {
        throw new IllegalArgumentException(
            "--endpoints " + endpoint + ": a member is host:port, or a URL with a port");
      }
      endpoints.add(endpoint);
    }
    return endpoints;
  }

  /** Returns whether a member wants TLS. */
  public static boolean isTls(String endpoint) {
    return hasScheme(endpoint, TLS);
  }

  private static boolean hasScheme(String endpoint, String scheme) {
    return endpoint.regionMatches(true, 0, scheme, 0, scheme.length());
  }

  private static boolean isHost(String host) {
    return (host.startsWith("[") && host.endsWith("]"))
        ? isIpv6(host.substring(1, host.length() - 1))
        : !host.isEmpty() && host.chars().noneMatch(c -> c == ':' || c == '[' || c == ']');
  }

  /** Uses the URL parser, which does no DNS lookup. */
  private static boolean isIpv6(String text) {
    try {
      return text.indexOf(':') >= 0 && new URI("http://[" + text + "]").getHost() != null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** Returns a member's host and port, an IPv6 address in brackets. */
  static String address(String endpoint) {
    String address =
        isTls(endpoint)
            ? endpoint.substring(TLS.length())
            : hasScheme(endpoint, PLAIN) ? endpoint.substring(PLAIN.length()) : endpoint;
    address = address.endsWith("/") ? address.substring(0, address.length() - 1) : address;
    String bare =
        address.startsWith("[") && address.endsWith("]")
            ? address.substring(1, address.length() - 1)
            : address;
    return isIpv6(bare) ? "[" + bare + "]" + IPV6_PORT : address;
  }

  /** Returns the target of a channel to a member. */
  static String target(String endpoint) {
    // The brackets of an IPv6 address are not allowed in a URI path.
    return "dns:///"
        + address(endpoint).replace("%", "%25").replace("[", "%5B").replace("]", "%5D");
  }

  /** Returns a member's host, an IPv6 address in brackets; empty if there is none. */
  public static String host(String endpoint) {
    String address = address(endpoint);
    return address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }

  /** Returns a member's port; empty if the endpoint has none. */
  public static OptionalInt port(String endpoint) {
    String address = address(endpoint);
    String port = address.substring(address.lastIndexOf(':') + 1);
    boolean isPort =
        !port.isEmpty() && port.length() < 6 && port.chars().allMatch(Character::isDigit);
    return isPort ? OptionalInt.of(Integer.parseInt(port)) : OptionalInt.empty();
  }
}

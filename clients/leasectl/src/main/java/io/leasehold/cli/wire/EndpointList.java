package io.leasehold.cli.wire;

import io.leasehold.net.Address;
import java.util.List;

/**
 * Parses member endpoints given as {@code host:port} or as URLs. An IPv6 address with a port needs
 * brackets, {@code [::1]:2379}; a bare one, {@code ::1}, means port 2379.
 */
public final class EndpointList {
  private EndpointList() {}

  /**
   * Reads a list such as {@code 127.0.0.1:2379,https://other:2379}.
   *
   * @throws IllegalArgumentException with the reason, if an endpoint is invalid
   */
  public static List<String> parse(String list) {
    List<String> endpoints = Address.split(list);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException(
          "--endpoints names no member; use host:port, or a URL with a port");
    }
    for (String endpoint : endpoints) {
      try {
        Address.parseEndpoint(endpoint);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "--endpoints "
                + list
                + ": \""
                + endpoint
                + "\" "
                + e.getMessage()
                + "; use host:port, or a URL with a port",
            e);
      }
    }
    return endpoints;
  }

  /** Returns whether a member wants TLS. */
  public static boolean isTls(String endpoint) {
    return Address.parseEndpoint(endpoint).isTls();
  }

  /** Returns a member's host and port, an IPv6 address in brackets. */
  static String address(String endpoint) {
    return Address.parseEndpoint(endpoint).hostAndPort();
  }

  /** Returns a member's host, an IPv6 address in brackets. */
  public static String host(String endpoint) {
    return Address.parseEndpoint(endpoint).bracketedHost();
  }

  /** Returns a member's port. */
  public static int port(String endpoint) {
    return Address.parseEndpoint(endpoint).port();
  }
}

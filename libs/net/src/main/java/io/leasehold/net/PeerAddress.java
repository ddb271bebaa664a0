package io.leasehold.net;

import org.jspecify.annotations.Nullable;

/**
 * Holds the host and port of a member's peer port.
 *
 * @param host name or address, an IPv6 address without brackets; names are resolved again for each
 *     connection, so that a member may move
 */
public record PeerAddress(String host, int port) {
  private static final String SCHEME = "http://";

  public PeerAddress {
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    if (host.isBlank()) {
      throw new IllegalArgumentException("a peer address needs a host");
    }
    if (port < 1 || port > 65535) {
      throw new IllegalArgumentException("port " + port + " of " + host + " is not in 1..65535");
    }
  }

  /**
   * Parses the output of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text is not a host and port
   */
  public static PeerAddress parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 0) {
      throw new IllegalArgumentException(text + " is not host:port");
    }
    return new PeerAddress(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  /**
   * Parses the output of {@link #url}.
   *
   * @throws IllegalArgumentException if the text is not such a URL
   */
  public static PeerAddress ofUrl(String url) {
    if (!url.startsWith(SCHEME)) {
      throw new IllegalArgumentException(url + " is not an http URL");
    }
    return parse(url.substring(SCHEME.length()));
  }

  /**
   * Returns the host and port of a stored peer URL, for a message. Its scheme is http even where
   * members use TLS.
   */
  public static String shown(@Nullable String url) {
    return url == null ? "an unknown address" : url.replaceFirst("^" + SCHEME, "");
  }

  /** Returns the address as the URL stored in member records. */
  public String url() {
    return SCHEME + this;
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}

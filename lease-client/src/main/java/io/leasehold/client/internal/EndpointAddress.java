package io.leasehold.client.internal;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/**
 * Parses a member address given as {@code host:port}. An IPv6 address with a port needs brackets,
 * {@code [::1]:2379}; a bare one, {@code ::1}, means port 2379. Stateless.
 */
public final class EndpointAddress {
  private static final String IPV6_PORT = ":2379";
  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
  private static final int PORT_MAX = 65_535;

  private EndpointAddress() {}

  /**
   * Returns host and port, an IPv6 address in brackets.
   *
   * @param text without a scheme
   * @throws IllegalArgumentException if it is invalid; the message only describes the expected
   *     format
   */
  public static String parse(String text) {
    String bare =
        text.startsWith("[") && text.endsWith("]") ? text.substring(1, text.length() - 1) : text;
    if (isIpv6(bare)) {
      return "[" + bare + "]" + IPV6_PORT;
    }
    int colon = text.lastIndexOf(':');
    if (colon < 1 || !isPort(text.substring(colon + 1)) || !isHost(text.substring(0, colon))) {
      throw new IllegalArgumentException(
          "an endpoint is host:port, or [address]:port for an IPv6 address");
    }
    return text;
  }

  /** Uses the URL parser, which does no DNS lookup. */
  private static boolean isIpv6(String text) {
    try {
      return text.indexOf(':') >= 0 && new URI("http://[" + text + "]").getHost() != null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static boolean isPort(String text) {
    return PORT.matcher(text).matches() && Integer.parseInt(text) <= PORT_MAX;
  }

  private static boolean isHost(String text) {
    return (text.startsWith("[") && text.endsWith("]"))
        ? isIpv6(text.substring(1, text.length() - 1))
        : text.chars().noneMatch(c -> c == ':' || c == '/' || c == '[' || c == ']');
  }
}

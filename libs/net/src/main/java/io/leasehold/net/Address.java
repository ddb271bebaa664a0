package io.leasehold.net;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.net.IDN;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Holds an address as people write it: {@code HOST:PORT}, with or without {@code http://} or {@code
 * https://}.
 *
 * @param scheme in lower case; empty if there is none
 * @param host a name in ASCII, or an IP address without brackets
 */
public record Address(String scheme, String host, int port) {
  private static final String SEPARATOR = "://";
  private static final Pattern LABEL = Pattern.compile("[\\w-]{1,63}");
  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

  /**
   * Brackets around a whole list, as JSON and templates print them, unless the first opens an IPv6
   * address.
   */
  private static final Pattern ARRAY =
      Pattern.compile(
          "\\[(?![\\p{XDigit}:.]*:[\\p{XDigit}.]*:[\\p{XDigit}.]*[]%])(.*)]", Pattern.DOTALL);

  private static final Pattern ENTRY = Pattern.compile("[^\\s\\h,;\"'\\x{feff}]+");

  private static final int NAME_LENGTH_MAX = 254;
  private static final int PORT_MAX = 65_535;
  private static final int CLIENT_PORT = 2379;

  /**
   * Splits a list as people and templates write it: with commas, spaces, lines, quotes, brackets or
   * empty entries.
   */
  public static List<String> split(String list) {
    Matcher array = ARRAY.matcher(list.strip());
    return ENTRY
        .matcher(array.matches() ? array.group(1) : list)
        .results()
        .map(MatchResult::group)
        .toList();
  }

  /**
   * Parses a member's client address. An IPv6 address without a port means port 2379.
   *
   * @throws IllegalArgumentException as {@link #parse} does
   */
  @CanIgnoreReturnValue
  public static Address parseEndpoint(String text) {
    String host = withoutBrackets(authority(text));
    return isIpv6(host) ? new Address(scheme(text), host, CLIENT_PORT) : parse(text);
  }

  /**
   * Parses an address with a scheme.
   *
   * @throws IllegalArgumentException as {@link #parse} does
   */
  public static Address parseUrl(String text) {
    if (scheme(text).isEmpty()) {
      throw new IllegalArgumentException("is not an http URL");
    }
    return parse(text);
  }

  /**
   * Parses an address without a DNS look-up.
   *
   * @throws IllegalArgumentException with a message that continues a sentence whose subject is the
   *     text
   */
  private static Address parse(String text) {
    String authority = authority(text);
    if (authority.chars().anyMatch(c -> c == '/' || c == '?' || c == '#')) {
      throw new IllegalArgumentException("has a path or query");
    }
    int colon = authority.lastIndexOf(':');
    String port = authority.substring(colon + 1);
    if (colon < 0 || !PORT.matcher(port).matches() || Integer.parseInt(port) > PORT_MAX) {
      throw new IllegalArgumentException("has no port between 0 and 65535");
    }
    return new Address(scheme(text), host(authority.substring(0, colon)), Integer.parseInt(port));
  }

  private static String scheme(String text) {
    int end = text.indexOf(SEPARATOR);
    String scheme = text.substring(0, Math.max(0, end)).toLowerCase(Locale.ROOT);
    if (text.chars().anyMatch(c -> c == '"' || c == '\'')) {
      throw new IllegalArgumentException("contains a quotation mark");
    } else if (text.chars().anyMatch(c -> c == ';' || c <= ' ' || Character.isSpaceChar(c))) {
      throw new IllegalArgumentException(
          "contains a space or semicolon; separate addresses with commas");
    } else if (end >= 0 && !scheme.equals("http") && !scheme.equals("https")) {
      throw new IllegalArgumentException("is not an http URL");
    }
    return scheme;
  }

  private static String authority(String text) {
    String scheme = scheme(text);
    String rest = text.substring(scheme.isEmpty() ? 0 : scheme.length() + SEPARATOR.length());
    return rest.endsWith("/") ? rest.substring(0, rest.length() - 1) : rest;
  }

  private static String host(String text) {
    if (text.isEmpty()) {
      throw new IllegalArgumentException("names no host");
    } else if (text.startsWith("[") && isIpv6(withoutBrackets(text))) {
      return withoutBrackets(text);
    } else if (isIpv6(text)) {
      throw new IllegalArgumentException("has an IPv6 address without brackets, as in [::1]:2379");
    }
    String name = text.length() > NAME_LENGTH_MAX ? "" : asciiName(text);
    String labels = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    if (!Arrays.stream(labels.split("\\.", -1)).allMatch(LABEL.asMatchPredicate())) {
      throw new IllegalArgumentException("has no valid host name or IP address");
    }
    return name;
  }

  /** Returns a name as DNS has it; empty if DNS cannot have it. */
  private static String asciiName(String name) {
    try {
      // Loading IDN's tables takes a twentieth of a short leasectl command.
      return name.chars().allMatch(c -> c < 128) ? name : IDN.toASCII(name);
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  private static String withoutBrackets(String text) {
    return text.startsWith("[") && text.endsWith("]") ? text.substring(1, text.length() - 1) : text;
  }

  private static boolean isIpv6(String text) {
    return text.indexOf(':') >= 0 && !text.contains("]") && isHostOfUri("[" + text + "]");
  }

  /** Returns whether {@link URI} takes a text for a host. */
  public static boolean isHostOfUri(String host) {
    try {
      return new URI("http://" + host).getHost() != null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  public boolean isTls() {
    return scheme.equals("https");
  }

  /** Returns the host, an IPv6 address in brackets. */
  public String bracketedHost() {
    return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
  }

  /** Returns {@code HOST:PORT}. */
  public String hostAndPort() {
    return bracketedHost() + ":" + port;
  }
}

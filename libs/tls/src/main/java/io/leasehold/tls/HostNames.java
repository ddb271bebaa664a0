package io.leasehold.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import org.jspecify.annotations.Nullable;

/** Matches hosts against the names in a certificate, without DNS look-ups. Stateless. */
final class HostNames {
  /** Kinds of alternative names, as RFC 5280 numbers them. */
  static final int DNS_NAME = 2;

  static final int IP_ADDRESS = 7;

  private static final String BYTE = "(25[0-5]|2[0-4]\\d|1?\\d?\\d)";

  /** The JDK does a DNS look-up for anything that only resembles an IPv4 address. */
  private static final Pattern IPV4 = Pattern.compile(BYTE + "(\\." + BYTE + "){3}");

  private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:][0-9A-Fa-f:.]*");
  private static final String WILDCARD = "*.";

  private HostNames() {}

  /** Parses an IP address literal; null if the text is a host name. */
  static @Nullable InetAddress address(String host) {
    boolean isIpv6 = host.indexOf(':') >= 0 && IPV6.matcher(host).matches();
    if (!isIpv6 && !IPV4.matcher(host).matches()) {
      return null;
    }
    try {
      // An address literal is only parsed, with no DNS look-up.
      return InetAddress.getAllByName(host)[0];
    } catch (UnknownHostException e) {
      return null;
    }
  }

  /**
   * Tells whether a certificate is for a host: one of its alternative names has to be the host's
   * address, or its name, where {@code *.} matches one leading label.
   */
  static boolean matches(X509Certificate certificate, String host) {
    InetAddress address = address(host);
    int kind = address == null ? DNS_NAME : IP_ADDRESS;
    for (String name : alternativeNames(certificate, kind)) {
      if (address == null ? isSameName(name, host) : address.equals(address(name))) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a host is a name that the JDK's check of certificates takes for illegal. */
  static boolean isRefusedByJdk(String host) {
    try {
      var unused = new SNIHostName(host);
      return false;
    } catch (IllegalArgumentException e) {
      return host.indexOf(':') < 0;
    }
  }

  private static boolean isSameName(String pattern, String host) {
    String wanted = normal(host);
    String name = normal(pattern);
    int firstDot = wanted.indexOf('.');
    return name.startsWith(WILDCARD)
        ? firstDot > 0 && wanted.substring(firstDot).equals(name.substring(1))
        : name.equals(wanted);
  }

  private static String normal(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }

  /** Returns the alternative names of one kind that a certificate has. */
  static List<String> alternativeNames(X509Certificate certificate, int kind) {
    List<String> names = new ArrayList<>();
    try {
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      if (all != null) {
        for (List<?> name : all) {
          if (name.get(0) instanceof Integer found
              && found == kind
              && name.get(1) instanceof String text) {
            names.add(text);
          }
        }
      }
    } catch (CertificateParsingException e) {
      // Unreadable names match no host.
      return List.of();
    }
    return names;
  }
}

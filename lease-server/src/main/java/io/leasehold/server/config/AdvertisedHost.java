package io.leasehold.server.config;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds an address of this machine that other machines can connect to, for a member that listens on
 * all addresses. Reads the system's tables of interfaces and routes, and sends nothing. Stateless.
 */
final class AdvertisedHost {
  /** Linux's table of IPv4 routes; other systems have no such file. */
  private static final Path ROUTES = Path.of("/proc/net/route");

  private static final String ANYWHERE = "00000000";
  private static final int DESTINATION_COLUMN = 1;
  private static final int MASK_COLUMN = 7;
  private static final String LOOPBACK = "localhost";

  private AdvertisedHost() {}

  /**
   * Returns the URL with any wildcard host replaced by a connectable one.
   *
   * @param url a URL to listen on
   */
  static HttpUrl connectable(HttpUrl url) {
    return url.isWildcard()
        ? new HttpUrl(choose(addresses(), url.host().indexOf(':') >= 0), url.port(), url.isTls())
        : url;
  }

  /** Returns the addresses of this machine, those of the interface with the default route first. */
  private static List<InetAddress> addresses() {
    List<InetAddress> addresses = new ArrayList<>();
    try {
      String name = defaultInterface(Files.readAllLines(ROUTES));
      NetworkInterface first = name == null ? null : NetworkInterface.getByName(name);
      if (first != null) {
        first.inetAddresses().forEach(addresses::add);
      }
    } catch (IOException e) {
      // No routing table: fall back to the first interface.
    }
    try {
      NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .forEach(addresses::add);
    } catch (SocketException e) {
      // A machine without a network, which only its own processes reach.
    }
    return addresses;
  }

  /** Returns the name of the interface with the default route; null if there is none. */
  static @Nullable String defaultInterface(List<String> routes) {
    for (String route : routes) {
      String[] columns = route.strip().split("\\s+", -1);
      if (columns.length > MASK_COLUMN
          && columns[DESTINATION_COLUMN].equals(ANYWHERE)
          && columns[MASK_COLUMN].equals(ANYWHERE)) {
        return columns[0];
      }
    }
    return null;
  }

  /**
   * Returns the first address that other machines can use.
   *
   * @param isIpv6 whether IPv6 is listened on, which takes connections to IPv4 addresses too
   */
  static String choose(List<InetAddress> addresses, boolean isIpv6) {
    String ipv4 = LOOPBACK;
    for (InetAddress address : addresses) {
      boolean isPublic =
          !address.isLoopbackAddress()
              && !address.isLinkLocalAddress()
              && !address.isAnyLocalAddress();
      if (isPublic && address instanceof Inet6Address == isIpv6) {
        // Without the name of the interface, which means nothing elsewhere.
        return address.getHostAddress().replaceAll("%.*", "");
      }
      if (isPublic && isIpv6 && ipv4.equals(LOOPBACK)) {
        ipv4 = address.getHostAddress();
      }
    }
    return ipv4;
  }
}

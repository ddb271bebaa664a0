package io.leasehold.server.cluster;

import io.leasehold.net.Address;
import io.leasehold.net.PeerAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the peer URLs that clients use and the stored ones, which do not indicate TLS.
 */
final class PeerUrls {
  private static final String PLAIN = "http://";
  private static final String SECURED = "https://";

  private final boolean isTls;

  PeerUrls(boolean isTls) {
    this.isTls = isTls;
  }

  /** Returns the URL in stored form; null if it is not a peer URL. */
  static @Nullable String recorded(String url) {
    try {
      Address address = Address.parseUrl(url);
      return new PeerAddress(address.host(), address.port()).url();
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Returns a list's only URL in stored form; null unless the list is exactly one peer URL. */
  static @Nullable String onlyRecorded(List<String> urls) {
    return urls.size() == 1 ? recorded(urls.get(0)) : null;
  }

  /** Returns a recorded URL as clients know it. */
  String shown(String recorded) {
    return isTls && recorded.startsWith(PLAIN)
        ? SECURED + recorded.substring(PLAIN.length())
        : recorded;
  }
}

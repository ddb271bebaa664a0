package io.leasehold.server.cluster;

import io.leasehold.raft.PeerAddress;
import java.net.URI;
import java.net.URISyntaxException;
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
      URI uri = new URI(url);
      boolean isHttp = "http".equalsIgnoreCase(uri.getScheme());
      boolean isPlain = uri.getRawPath() == null || uri.getRawPath().isEmpty();
      if ((!isHttp && !"https".equalsIgnoreCase(uri.getScheme()))
          || !isPlain
          || uri.getHost() == null) {
        return null;
      }
      return new PeerAddress(uri.getHost(), uri.getPort()).url();
    } catch (URISyntaxException | IllegalArgumentException e) {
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

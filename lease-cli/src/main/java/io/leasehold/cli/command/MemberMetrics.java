package io.leasehold.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Reads the counters needed for rates from a member's metrics page. */
record MemberMetrics(String text) {
  private static final int PAGE_BYTES_MAX = 4 << 20;

  /**
   * Fetches a member's metrics page; empty if it is unavailable.
   *
   * @param address host and port, or a URL
   * @param tls tried first if the address has no scheme; null for plaintext
   */
  static Optional<MemberMetrics> fetch(String address, Duration most, @Nullable SSLContext tls) {
    if (address.contains("://")) {
      return fetchUrl(address, most, tls);
    }
    Optional<MemberMetrics> secured =
        tls == null ? Optional.empty() : fetchUrl("https://" + address, most, tls);
    return secured.isPresent() ? secured : fetchUrl("http://" + address, most, null);
  }

  private static Optional<MemberMetrics> fetchUrl(
      String url, Duration most, @Nullable SSLContext tls) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create(url + "/metrics").toURL().openConnection();
      if (tls != null && connection instanceof HttpsURLConnection secured) {
        secured.setSSLSocketFactory(tls.getSocketFactory());
      }
      connection.setConnectTimeout((int) most.toMillis());
      connection.setReadTimeout((int) most.toMillis());
      try (InputStream in = connection.getInputStream()) {
        return Optional.of(
            new MemberMetrics(new String(in.readNBytes(PAGE_BYTES_MAX), StandardCharsets.UTF_8)));
      }
    } catch (IOException | IllegalArgumentException e) {
      // The member may have no metrics page, or may deny access to it.
      return Optional.empty();
    }
  }

  /** Returns the sum of a counter over all its labels; empty if the counter does not exist. */
  OptionalDouble sum(String counter) {
    double sum = 0;
    boolean isThere = false;
    for (String line : text.split("\n", -1)) {
      if (line.startsWith(counter)
          && line.length() > counter.length()
          && (line.charAt(counter.length()) == '{' || line.charAt(counter.length()) == ' ')) {
        isThere = true;
        sum += Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
      }
    }
    return isThere ? OptionalDouble.of(sum) : OptionalDouble.empty();
  }
}

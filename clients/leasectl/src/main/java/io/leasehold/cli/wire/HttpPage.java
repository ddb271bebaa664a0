package io.leasehold.cli.wire;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalDouble;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a page from a member's metrics port, such as {@code /metrics} or {@code /readyz}.
 *
 * @param code the HTTP status; 0 if there was no response
 * @param body the page, or why there was no response
 */
public record HttpPage(int code, String body) {
  private static final int BYTES_MAX = 4 << 20;

  /** Fetches a page. Without a TLS context, HTTPS uses the JDK's defaults. */
  public static HttpPage get(String url, Duration timeout, @Nullable SSLContext tls) {
    try {
      HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
      if (tls != null && connection instanceof HttpsURLConnection secured) {
        secured.setSSLSocketFactory(tls.getSocketFactory());
      }
      connection.setConnectTimeout((int) timeout.toMillis());
      connection.setReadTimeout((int) timeout.toMillis());
      int code = connection.getResponseCode();
      try (InputStream in =
          code < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        byte[] body = in == null ? new byte[0] : in.readNBytes(BYTES_MAX);
        return new HttpPage(code, new String(body, StandardCharsets.UTF_8));
      }
    } catch (IOException | IllegalArgumentException e) {
      return new HttpPage(0, Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
  }

  public boolean isOk() {
    return code == HttpURLConnection.HTTP_OK;
  }

  /** Returns the sum of a metric over all its labels; empty if the page has no such metric. */
  public OptionalDouble sum(String metric) {
    return body.lines()
        .filter(line -> line.startsWith(metric + "{") || line.startsWith(metric + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .reduce(Double::sum);
  }
}

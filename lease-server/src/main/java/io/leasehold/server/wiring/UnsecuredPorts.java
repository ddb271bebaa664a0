package io.leasehold.server.wiring;

import io.leasehold.server.config.HttpUrl;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.tls.TlsSettings;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a one-line warning about ports that accept unauthenticated clients, and how to secure them.
 */
public final class UnsecuredPorts {
  private static final Logger LOG = LoggerFactory.getLogger(UnsecuredPorts.class);

  private UnsecuredPorts() {}

  /**
   * Warns of open ports, if there are any.
   *
   * @param checksPermissions whether clients need a user
   */
  public static void warn(ServerConfig config, boolean checksPermissions) {
    String warning = warning(config, checksPermissions);
    if (!warning.isEmpty()) {
      LOG.warn(
          "OPEN TO THE NETWORK: {}; enable TLS with client certificates, then enable authentication; see docs/run/security.md",
          warning);
    }
  }

  /** Returns what unauthenticated clients can do from other machines; empty for nothing. */
  static String warning(ServerConfig config, boolean checksPermissions) {
    String open = String.join(", ", open(config, checksPermissions));
    String readable = String.join(", ", readable(config, checksPermissions));
    return Stream.of(
            open.isEmpty()
                ? ""
                : "anyone who can reach " + open + " can read and change everything",
            readable.isEmpty()
                ? ""
                : "anyone who intercepts traffic to " + readable + " can steal users' tokens")
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /** Returns the URLs at which unauthenticated clients can read and change everything. */
  static List<String> open(ServerConfig config, boolean checksPermissions) {
    // A peer port executes members' decisions without checking permissions.
    return Stream.concat(
            checksPermissions
                ? Stream.<HttpUrl>empty()
                : open(config.clientPort().listenUrls(), config.security().client()),
            open(List.of(config.cluster().listenPeer()), config.security().peer()))
        .map(HttpUrl::toString)
        .toList();
  }

  /** Returns the URLs at which users log in, and send their tokens in plain text. */
  static List<String> readable(ServerConfig config, boolean checksPermissions) {
    return checksPermissions
        ? config.clientPort().listenUrls().stream()
            .filter(url -> !url.isLoopback() && !url.isTls())
            .map(HttpUrl::toString)
            .toList()
        : List.of();
  }

  /** Returns the URLs at which other machines connect without a certificate. */
  private static Stream<HttpUrl> open(List<HttpUrl> urls, @Nullable TlsSettings tls) {
    boolean needsCertificate = tls != null && tls.needsCertificate();
    return urls.stream().filter(url -> !url.isLoopback() && !(url.isTls() && needsCertificate));
  }
}

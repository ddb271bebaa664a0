package io.leasehold.cli.wire;

import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Holds the settings for connecting to members.
 *
 * @param endpoints as the user gave them: {@code host:port} or URLs
 * @param tls keys and trusted certificates, or empty for plaintext
 * @param dialTimeout timeout for connecting to one member
 * @param commandTimeout total timeout of a request
 * @param login the credentials, or empty for none
 */
public record WireSettings(
    List<String> endpoints,
    @Nullable SSLContext tls,
    Duration dialTimeout,
    Duration commandTimeout,
    @Nullable Login login) {

  /** A user and its password. */
  public record Login(String user, String password) {}

  public WireSettings {
    endpoints = List.copyOf(endpoints);
  }
}

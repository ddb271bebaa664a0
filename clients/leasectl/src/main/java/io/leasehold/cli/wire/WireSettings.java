package io.leasehold.cli.wire;

import io.leasehold.client.LeaseClient;
import io.leasehold.client.internal.grpc.PasswordFile;
import io.leasehold.client.internal.grpc.Transport;
import java.nio.file.Path;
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

  /** Holds a user and its password, or else the file from which each login reads the password. */
  public record Login(String user, String password, @Nullable Path passwordFile) {
    public Login(String user, String password) {
      this(user, password, null);
    }

    public void applyTo(LeaseClient.Builder client) {
      if (passwordFile == null) {
        client.user(user, password);
      } else {
        client.user(user, passwordFile);
      }
    }

    Transport.User ofTransport() {
      return passwordFile == null
          ? Transport.User.fixed(user, password)
          : Transport.User.rotating(user, new PasswordFile(passwordFile));
    }
  }

  public WireSettings {
    endpoints = List.copyOf(endpoints);
  }
}

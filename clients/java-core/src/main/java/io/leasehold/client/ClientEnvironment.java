package io.leasehold.client;

import io.leasehold.client.internal.Namespace;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the settings of a client from environment variables. */
final class ClientEnvironment {
  private static final String ENDPOINTS = "LEASE_CLIENT_ENDPOINTS";
  private static final String NAMESPACE = "LEASE_CLIENT_NAMESPACE";
  private static final String PASSWORD = "LEASE_CLIENT_PASSWORD";
  private static final String PASSWORD_FILE = "LEASE_CLIENT_PASSWORD_FILE";

  private ClientEnvironment() {}

  static LeaseClient.Builder read(Map<String, String> environment) {
    String endpoints = environment.getOrDefault(ENDPOINTS, "");
    if (endpoints.isBlank()) {
      endpoints = environment.getOrDefault("LEASEHOLD_ENDPOINTS", "");
    }
    if (endpoints.isBlank()) {
      throw new IllegalArgumentException(
          ENDPOINTS + " is not set in the environment, nor is LEASEHOLD_ENDPOINTS");
    }
    LeaseClient.Builder builder =
        LeaseClient.builder(endpoints)
            .name(environment.getOrDefault("LEASE_CLIENT_NAME", ""))
            .namespace(Namespace.checked(NAMESPACE, environment.getOrDefault(NAMESPACE, "")))
            .allowUnfencedDatabases(isTrue(environment, "LEASE_CLIENT_ALLOW_UNFENCED_DATABASES"));
    String user = environment.getOrDefault("LEASE_CLIENT_USER", "");
    String password = environment.getOrDefault(PASSWORD, "");
    Path passwordFile = file(environment, PASSWORD_FILE);
    if (passwordFile != null && !password.isEmpty()) {
      throw new IllegalArgumentException("set either " + PASSWORD + " or " + PASSWORD_FILE);
    }
    if (!user.isEmpty()) {
      builder =
          passwordFile == null ? builder.user(user, password) : builder.user(user, passwordFile);
    }
    Path trustedCa = file(environment, "LEASE_CLIENT_CACERT");
    Path certificate = file(environment, "LEASE_CLIENT_CERT");
    Path key = file(environment, "LEASE_CLIENT_KEY");
    return trustedCa == null && certificate == null && key == null
        ? builder
        : builder.tlsFiles(trustedCa, certificate, key);
  }

  private static boolean isTrue(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "");
    return switch (value.strip().toLowerCase(Locale.ROOT)) {
      case "true", "1" -> true;
      case "false", "0", "" -> false;
      default -> throw new IllegalArgumentException(name + " must be true or false: " + value);
    };
  }

  private static @Nullable Path file(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "");
    return value.isBlank() ? null : Path.of(value);
  }
}

package io.leasehold.liquibase;

import io.leasehold.client.LeaseClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Provides the client for one migration: the application's, or a new one that is closed with this
 * object.
 */
record MigrationCluster(LeaseClient client, boolean isOwn) implements AutoCloseable {
  /** Returns whether a cluster is configured, without connecting. */
  static boolean isConfigured() {
    return ApplicationClients.newest().isPresent() || !endpoints().isBlank();
  }

  private static String endpoints() {
    String endpoints = LeaseholdConfiguration.ENDPOINTS.getCurrentValue();
    return endpoints == null ? "" : endpoints;
  }

  static MigrationCluster connect() {
    Optional<LeaseClient> ofApplication = ApplicationClients.newest();
    return ofApplication.isPresent()
        ? new MigrationCluster(ofApplication.get(), false)
        : new MigrationCluster(ownClient(), true);
  }

  private static LeaseClient ownClient() {
    Map<String, String> settings = new HashMap<>(System.getenv());
    settings.put("LEASE_CLIENT_ENDPOINTS", endpoints());
    settings.putIfAbsent("LEASE_CLIENT_NAME", "liquibase");
    return LeaseClient.fromEnvironment(settings).build();
  }

  static Duration ttl() {
    return Duration.ofSeconds(LeaseholdConfiguration.LOCK_TTL.getCurrentValue());
  }

  @Override
  public void close() {
    if (isOwn) {
      client.close();
    }
  }
}

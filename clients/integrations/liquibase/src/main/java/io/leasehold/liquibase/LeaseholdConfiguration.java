package io.leasehold.liquibase;

import liquibase.configuration.AutoloadedConfigurations;
import liquibase.configuration.ConfigurationDefinition;

/**
 * Defines Leasehold's settings in Liquibase: system properties, environment variables such as
 * {@code LEASEHOLD_ENDPOINTS}, or lines of {@code liquibase.properties}.
 */
public final class LeaseholdConfiguration implements AutoloadedConfigurations {
  /**
   * The cluster's endpoints. Migrations use Leasehold only if this is set, or if a client is
   * registered with {@link ApplicationClients}.
   */
  public static final ConfigurationDefinition<String> ENDPOINTS;

  /** The name of the lock in the cluster; made from the database's address if not set. */
  public static final ConfigurationDefinition<String> LOCK_NAME;

  /** How many seconds the lock outlives a process that dies; 30 by default. */
  public static final ConfigurationDefinition<Integer> LOCK_TTL;

  private static final int LOCK_TTL_SECONDS = 30;

  static {
    ConfigurationDefinition.Builder builder = new ConfigurationDefinition.Builder("leasehold");
    ENDPOINTS =
        builder
            .define("endpoints", String.class)
            .setDescription("Members of the Leasehold cluster that holds the changelog lock")
            .build();
    LOCK_NAME =
        builder
            .define("lockName", String.class)
            .setDescription("Name of the changelog lock in the Leasehold cluster")
            .build();
    LOCK_TTL =
        builder
            .define("lockTtl", Integer.class)
            .setDescription("Seconds for which the changelog lock outlives a dead process")
            .setDefaultValue(LOCK_TTL_SECONDS)
            .build();
  }
}

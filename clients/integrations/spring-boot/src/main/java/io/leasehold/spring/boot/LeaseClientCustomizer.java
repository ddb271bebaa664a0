package io.leasehold.spring.boot;

import io.leasehold.client.LeaseClient;

/**
 * Customizes the application's client before it is built. Beans of this type are detected
 * automatically.
 */
@FunctionalInterface
public interface LeaseClientCustomizer {
  /** Customizes the builder after the application's properties have been applied to it. */
  void customize(LeaseClient.Builder builder);
}

package io.leasehold.spring.boot;

import io.leasehold.client.LeaseClient;

/**
 * Customizes the application's client before it is built. Beans of this type are detected
 * automatically.
 */
@FunctionalInterface
public interface LeaseClientCustomizer {
  /** Changes settings, which the properties have set before. */
  void customize(LeaseClient.Builder builder);
}

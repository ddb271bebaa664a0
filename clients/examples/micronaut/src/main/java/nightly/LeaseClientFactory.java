package nightly;

import io.leasehold.client.LeaseClient;
import io.micronaut.context.annotation.Bean;
import io.micronaut.context.annotation.Factory;
import io.micronaut.context.annotation.Value;
import jakarta.inject.Singleton;

/** Creates the client for injection, and closes it with the application. */
@Factory
class LeaseClientFactory {
  @Bean(preDestroy = "close")
  @Singleton
  LeaseClient client(@Value("${leasehold.endpoints}") String endpoints) {
    return LeaseClient.builder(endpoints).name("nightly").build();
  }
}

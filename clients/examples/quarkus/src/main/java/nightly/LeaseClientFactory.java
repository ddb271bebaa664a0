package nightly;

import io.leasehold.client.LeaseClient;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Creates the client for injection, and closes it with the application. */
public class LeaseClientFactory {
  @Produces
  @Singleton
  LeaseClient client(@ConfigProperty(name = "leasehold.endpoints") String endpoints) {
    return LeaseClient.builder(endpoints).name("nightly").build();
  }

  void close(@Disposes LeaseClient client) {
    client.close();
  }
}

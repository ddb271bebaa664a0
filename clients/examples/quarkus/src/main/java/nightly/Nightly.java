package nightly;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import java.time.Duration;

/** Runs a Quarkus job on one instance at a time across the cluster. */
@QuarkusMain
public class Nightly implements QuarkusApplication {
  private final LeaseClient client;

  Nightly(LeaseClient client) {
    this.client = client;
  }

  @Override
  public int run(String... arguments) throws Exception {
    Duration wait = Duration.ofMinutes(1);
    try (Hold hold = client.tryHold("nightly", wait, Duration.ofSeconds(10)).orElseThrow()) {
      System.out.println("lock, token " + hold.requireHeld());
    }
    return 0;
  }
}

package nightly;

import io.leasehold.client.LeaseClient;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;

/** Runs a Quarkus job on one instance at a time across the cluster. */
@QuarkusMain
public class Nightly implements QuarkusApplication {
  private final LeaseClient client;

  Nightly(LeaseClient client) {
    this.client = client;
  }

  @Override
  public int run(String... arguments) throws Exception {
    client.withLock("nightly", hold -> System.out.println("lock, token " + hold.requireHeld()));
    return 0;
  }
}

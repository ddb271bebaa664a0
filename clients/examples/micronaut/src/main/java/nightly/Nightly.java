package nightly;

import io.leasehold.client.LeaseClient;
import io.micronaut.context.ApplicationContext;
import jakarta.inject.Singleton;

/** Runs a Micronaut job on one instance at a time across the cluster. */
@Singleton
class Nightly {
  private final LeaseClient client;

  Nightly(LeaseClient client) {
    this.client = client;
  }

  void run() throws InterruptedException {
    client.withLock("nightly", hold -> System.out.println("lock, token " + hold.requireHeld()));
  }

  public static void main(String[] arguments) throws InterruptedException {
    try (ApplicationContext application = ApplicationContext.run()) {
      application.getBean(Nightly.class).run();
    }
  }
}

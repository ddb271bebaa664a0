package io.leasehold.examples;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LockOptions;
import java.time.Duration;

/** Works through a short outage, and starts again after a long one. */
public final class LongJob {
  public static void main(String[] args) throws InterruptedException {
    LockOptions options = LockOptions.defaults().ttl(Duration.ofSeconds(60));
    try (LeaseClient client = LeaseClient.fromEnvironment().build()) {
      while (true) {
        try {
          client.withLock("report", options, LongJob::writeReport);
          break;
        } catch (LeaseLostException e) {
          System.out.println("lost the lock");
        }
      }
    }
    System.out.println("done");
  }

  private static void writeReport(Hold hold) throws InterruptedException {
    for (int page = 1; page <= 3; page++) {
      hold.requireHeld();
      System.out.println("writing page " + page);
      Thread.sleep(1000); // Your work goes here.
    }
  }
}

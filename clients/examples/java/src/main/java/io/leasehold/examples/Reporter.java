package io.leasehold.examples;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.Session;
import java.time.Duration;

/** Announces itself with a lease, and writes a report while it holds a lock. */
public final class Reporter {
  public static void main(String[] args) throws InterruptedException {
    String name = args.length > 0 ? args[0] : "alice";
    try (LeaseClient client = LeaseClient.fromEnvironment().build();
        Session session = client.openSession(Duration.ofSeconds(5))) {
      client.keys().put("reporters/" + name, "running", session.leaseId());
      System.out.println(name + " has a lease, and asks for the lock");
      client.withLock("report", hold -> writeReport(name, hold));
    } catch (LeaseLostException e) {
      System.out.println(name + " lost the lock, and stops");
    }
  }

  private static void writeReport(String name, Hold hold) throws InterruptedException {
    System.out.println(name + " holds the lock with token " + hold.fencingToken());
    for (int page = 1; ; page++) {
      hold.put("report.progress", name + " wrote page " + page);
      Thread.sleep(1000);
    }
  }
}

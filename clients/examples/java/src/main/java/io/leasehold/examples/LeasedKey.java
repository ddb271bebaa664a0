package io.leasehold.examples;

import io.leasehold.client.LeaseClient;
import io.leasehold.client.Session;
import java.time.Duration;

/** Writes a key that exists only while this process is alive. */
public final class LeasedKey {
  public static void main(String[] args) {
    try (LeaseClient client = LeaseClient.fromEnvironment().build();
        Session session = client.openSession(Duration.ofSeconds(10))) {
      client.keys().put("workers/7", "idle", session.leaseId());
      System.out.println("worker 7 is " + client.keys().get("workers/7").orElse("gone"));
      session.lost().join(); // Your program works here.
      System.out.println("lost the lease");
    }
  }
}

package io.leasehold.examples;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Partitions;
import java.time.Duration;

/** Shares 64 queues with its other instances, so that each queue has one consumer. */
public final class QueueWorker {
  public static void main(String[] args) throws InterruptedException {
    LeaseClient client = LeaseClient.fromEnvironment().build();
    Duration ttl = Duration.ofSeconds(10);
    Partitions mine =
        client.partitions("queues", 64, ttl, (queue, hold) -> consume(client, queue, hold));
    Runtime.getRuntime().addShutdownHook(new Thread(mine::close));
    while (true) {
      Thread.sleep(1000);
      System.out.println("owns " + mine.owned().size() + " queues");
    }
  }

  private static void consume(LeaseClient client, int queue, Hold hold)
      throws InterruptedException {
    String key = "offsets/" + queue;
    long offset = Long.parseLong(client.keys().get(key).orElse("0"));
    while (!hold.isHandOverRequested()) {
      hold.requireHeld();
      Thread.sleep(500); // Process the message at this offset here.
      offset++;
      hold.put(key, Long.toString(offset));
    }
  }
}

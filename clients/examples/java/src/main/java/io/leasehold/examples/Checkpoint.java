package io.leasehold.examples;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;

/** Imports three batches, and stores its position where no former holder can overwrite it. */
public final class Checkpoint {
  public static void main(String[] args) throws InterruptedException {
    try (LeaseClient client = LeaseClient.fromEnvironment().build()) {
      client.withLock("import", hold -> importBatches(client, hold));
    } catch (LeaseLostException e) {
      System.out.println("lost the lock");
    }
  }

  private static void importBatches(LeaseClient client, Hold hold) throws InterruptedException {
    int last = Integer.parseInt(client.keys().get("import.position").orElse("0"));
    for (int batch = last + 1; batch <= last + 3; batch++) {
      System.out.println("importing batch " + batch);
      Thread.sleep(1000); // Your work goes here.
      hold.put("import.position", Integer.toString(batch));
    }
  }
}

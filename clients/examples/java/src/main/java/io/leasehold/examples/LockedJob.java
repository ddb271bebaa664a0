package io.leasehold.examples;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LockOptions;
import io.leasehold.client.NotAcquiredException;
import java.time.Duration;
import java.util.List;

/** Makes a backup in one process at a time. */
public final class LockedJob {
  public static void main(String[] args) throws InterruptedException {
    LockOptions options =
        LockOptions.defaults().ttl(Duration.ofSeconds(10)).maxWait(Duration.ofSeconds(30));
    try (LeaseClient client = LeaseClient.fromEnvironment().build()) {
      client.withLock("backup", options, LockedJob::backUp);
      System.out.println("done");
    } catch (NotAcquiredException e) {
      System.out.println("the lock is busy");
    } catch (LeaseLostException e) {
      System.out.println("lost the lock");
    }
  }

  private static void backUp(Hold hold) throws InterruptedException {
    for (String table : List.of("orders", "invoices", "customers")) {
      long token = hold.requireHeld();
      System.out.println("copying " + table + " with token " + token);
      Thread.sleep(1000); // Your work goes here.
    }
  }
}

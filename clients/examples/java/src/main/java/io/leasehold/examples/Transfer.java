package io.leasehold.examples;

import io.leasehold.client.Holds;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LockOptions;
import io.leasehold.client.NotAcquiredException;
import java.time.Duration;
import java.util.List;

/** Moves money between two accounts while it holds the locks of both. */
public final class Transfer {
  public static void main(String[] args) throws InterruptedException {
    LockOptions options = LockOptions.defaults().maxWait(Duration.ofSeconds(30));
    try (LeaseClient client = LeaseClient.fromEnvironment().build()) {
      client.withLocks(List.of("accounts/bob", "accounts/alice"), options, Transfer::move);
      System.out.println("done");
    } catch (NotAcquiredException e) {
      System.out.println("a lock is busy");
    } catch (LeaseLostException e) {
      System.out.println("lost a lock");
    }
  }

  private static void move(Holds holds) throws InterruptedException {
    for (String name : List.of("accounts/alice", "accounts/bob")) {
      System.out.println("holding " + name + " with token " + holds.get(name).fencingToken());
    }
    for (String step : List.of("debiting bob", "crediting alice")) {
      holds.requireHeld();
      System.out.println(step);
      Thread.sleep(1000); // Your work goes here.
    }
  }
}

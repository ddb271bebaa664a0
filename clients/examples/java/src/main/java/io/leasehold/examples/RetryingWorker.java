package io.leasehold.examples;

import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.UnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends one batch after the other, until the process is stopped. */
public final class RetryingWorker {
  private static volatile boolean isStopping;

  public static void main(String[] args) throws InterruptedException {
    LeaseClient client = LeaseClient.fromEnvironment().build();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(client)));
    while (!isStopping) {
      try {
        client.withLock("outbox", RetryingWorker::sendBatch);
      } catch (LeaseLostException | UnavailableException e) {
        Thread.interrupted(); // Clears an interrupt that join() has kept.
        System.out.println("lost the lock");
      }
    }
  }

  private static void stop(LeaseClient client) {
    isStopping = true;
    client.close();
  }

  private static void sendBatch(Hold hold) {
    System.out.println("sending with token " + hold.requireHeld());
    // Your asynchronous call goes here.
    new CompletableFuture<>().completeOnTimeout("sent", 1, TimeUnit.SECONDS).join();
  }
}

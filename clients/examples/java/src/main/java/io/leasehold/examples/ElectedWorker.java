package io.leasehold.examples;

import io.leasehold.client.Hold;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;

/** Works whenever this process is the leader. */
public final class ElectedWorker {
  public static void main(String[] args) throws InterruptedException {
    try (LeaseClient client = LeaseClient.fromEnvironment().build()) {
      System.out.println("campaigning");
      Leadership leadership = client.lead("scheduler", ElectedWorker::schedule);
      Runtime.getRuntime().addShutdownHook(new Thread(leadership::close));
      leadership.await();
    }
  }

  private static void schedule(Hold hold) throws InterruptedException {
    try {
      while (true) {
        System.out.println("leading with token " + hold.requireHeld());
        Thread.sleep(1000); // Your work goes here.
      }
    } finally {
      System.out.println("stopped leading");
    }
  }
}

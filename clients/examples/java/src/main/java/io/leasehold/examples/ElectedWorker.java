package io.leasehold.examples;

import io.leasehold.client.Hold;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Shows leader election: of all processes that run this, only one works.
 *
 * <p>The worker stops before another can start, even if it cannot be notified that it lost
 * leadership.
 */
public final class ElectedWorker {
  private static final Duration TTL = Duration.ofSeconds(5);

  private ElectedWorker() {}

  /** Runs until it is stopped. */
  public static void main(String[] arguments) throws InterruptedException {
    String name = Example.name("worker");
    LeaseClient client = Example.connect();
    Example.say(name + " stands for election");
    Leadership leadership =
        client.lead(
            "examples/leader",
            LeadOptions.defaults().ttl(TTL).value(name),
            hold -> work(name, hold));
    Example.onStop(
        () -> {
          leadership.close();
          client.close();
        });
    leadership.await();
  }

  private static void work(String name, Hold hold) throws InterruptedException {
    Example.say(name + " leads, token " + hold.fencingToken());
    try {
      for (long piece = 1; ; piece++) {
        // Checked before each step: this process may have been paused.
        hold.requireHeld();
        Example.say(name + " does piece " + piece);
        TimeUnit.SECONDS.sleep(1);
      }
    } finally {
      Example.say(name + " leads no more");
    }
  }
}

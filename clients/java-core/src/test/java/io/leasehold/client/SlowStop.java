package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.internal.Waits;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Plays work that takes a while to stop, and checks that a request waits for it. */
final class SlowStop {
  private final CountDownLatch begun = new CountDownLatch(1);
  private final CompletableFuture<Boolean> hadStopped = new CompletableFuture<>();
  private volatile boolean hasStopped;

  /** Works until the thread is interrupted, and then stops. */
  boolean work() {
    try {
      return BackgroundCall.beginAndBlock(begun);
    } catch (InterruptedException e) {
      stop();
      return true;
    }
  }

  void stop() {
    // Long enough for a request that does not wait.
    boolean unused = Waits.await(hadStopped, Duration.ofMillis(300));
    hasStopped = true;
  }

  void awaitBegin() throws InterruptedException {
    begun.await();
  }

  void expectNext(SimulatedCluster cluster, Kind kind) {
    cluster.before(kind, () -> hadStopped.complete(hasStopped));
  }

  void assertRequestWaited() {
    assertThat(hadStopped).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
  }
}

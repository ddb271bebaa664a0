package io.leasehold.client;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;

/** Campaigns in a {@link SimulatedCluster}, with work that lasts until it is interrupted. */
final class TestCandidate {
  final Leadership leadership;
  private final SimulatedCluster cluster;
  private final Queue<Hold> terms = new ConcurrentLinkedQueue<>();

  TestCandidate(SimulatedCluster cluster, String election, String value, Duration ttl) {
    this.cluster = cluster;
    leadership =
        Leadership.start(
            cluster.context,
            election,
            LeadOptions.defaults().value(value).ttl(ttl),
            hold -> {
              terms.add(hold);
              new CountDownLatch(1).await();
            });
  }

  /** Waits, in real time, for the next term that the test has not seen. */
  Hold nextTerm() {
    cluster.awaitThat("a term begins", () -> !terms.isEmpty());
    return terms.remove();
  }
}

package io.leasehold.bench.clients;

import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchCluster.SecurityMode;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.cluster.BenchTarget;
import io.leasehold.bench.cluster.MemberDisks;
import io.leasehold.bench.measure.ProcessInfo;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.Background;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Measures a member's heap for each lock that the Java client holds, with the lock's lease and its
 * share of the caches.
 */
@Command(name = "client-holds", description = "measure a member's heap for each lock of a client")
public final class HeldLocksBench implements Runnable {
  private static final Duration TTL = Duration.ofMinutes(10);
  private static final int IN_FLIGHT = 256;

  @Parameters(index = "0", arity = "0..1", paramLabel = "LOCKS", description = "default 100000")
  int locks = 100_000;

  @Parameters(index = "1", arity = "0..1", paramLabel = "LEASEHOLD|FORMER")
  BenchTarget target = BenchTarget.LEASEHOLD;

  private final List<Hold> holds = new ArrayList<>();

  @Override
  public void run() {
    try (BenchCluster cluster =
            BenchCluster.start(target, 1, "1g", SecurityMode.OPEN, MemberDisks.SHARED, List.of());
        LeaseClient client = LeaseClient.builder(cluster.urls()).build()) {
      BenchMember member = cluster.leader();
      hold(client, IN_FLIGHT); // loads the classes
      int first = holds.size();
      double before = ProcessInfo.liveHeapBytes(member.pid());
      hold(client, locks);
      double each = (ProcessInfo.liveHeapBytes(member.pid()) - before) / (holds.size() - first);
      System.out.printf("%d locks: %.0f bytes of the member's heap each%n", holds.size(), each);
    }
  }

  private void hold(LeaseClient client, int count) {
    while (holds.size() < count) {
      List<CompletableFuture<Optional<Hold>>> taking = new ArrayList<>();
      for (int i = holds.size(); i < Math.min(count, holds.size() + IN_FLIGHT); i++) {
        String lock = "orders/" + i;
        taking.add(Background.call(() -> client.tryHold(lock, Duration.ZERO, TTL)));
      }
      taking.forEach(hold -> holds.add(hold.join().orElseThrow()));
    }
  }
}

package io.leasehold.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.LeaseClient;
import io.leasehold.harness.Background;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.LoopbackCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests whether {@code etcdctl lock} on a cut link gives up before its successor starts. */
@Timeout(180)
@Tag("tools")
final class ExpiryMarginIT {
  private static final int TRIALS = 40;

  @TempDir Path home;

  @Test
  void byDefaultItAlwaysDoes() {
    assertThat(overlaps()).isZero();
  }

  @Test
  @Tag("long")
  void withoutAMarginItDoesNot() {
    assertThat(overlaps("--lease-expiry-margin=0")).isPositive();
  }

  private long overlaps(String... flags) {
    Etcdctl.assumeInstalled();
    List<ChildProcess> holders = new ArrayList<>();
    try (LoopbackCluster cluster = LoopbackCluster.start(home, "256m", 1, flags);
        Network network = new Network(List.of(cluster.members()));
        LeaseClient successor = LeaseClient.connect(cluster.endpoints())) {
      List<CompletableFuture<Boolean>> overlaps = new ArrayList<>();
      for (int i = 0; i < TRIALS; i++) {
        String lock = "trial-" + i;
        ChildProcess holder = Etcdctl.start(network.endpoints(), "lock", "--ttl=5", lock);
        holders.add(holder);
        holder.awaitOutput("trial-");
        overlaps.add(
            Background.call(
                    () -> successor.tryHold(lock, Duration.ofMinutes(2), Duration.ofMinutes(1)))
                .thenApply(hold -> hold.orElseThrow().isHeld() && holder.isRunning()));
      }
      assertThat(holders).allMatch(ChildProcess::isRunning);
      network.setDown(true);
      long count = overlaps.stream().filter(CompletableFuture::join).count();
      System.out.printf("two holders in %d of %d trials%n", count, TRIALS);
      return count;
    } finally {
      holders.forEach(ChildProcess::close);
    }
  }
}

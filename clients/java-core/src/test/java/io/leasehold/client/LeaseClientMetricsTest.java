package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LeaseClientMetricsTest {
  @Test
  void eachClientHasMetricsOfItsOwn() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    List<LeaseClient> clients =
        List.of(
            LeaseClient.builder("127.0.0.1:1").name("orders").build(),
            LeaseClient.connect("127.0.0.1:1"),
            LeaseClient.connect("127.0.0.1:1"));
    for (LeaseClient client : clients) {
      new LeaseClientMetrics(client).bindTo(registry);
      KeptLease unused = client.leases().keepAlive(7, event -> {});
      client.close();
    }
    for (String name : List.of("orders", "client", "client-2")) {
      assertThat(
              registry
                  .get("lease.client.leases.lost")
                  .tag("client", name)
                  .tag("reason", "closed")
                  .functionCounter()
                  .count())
          .as(name)
          .isEqualTo(1);
    }
  }

  @Test
  void aWaitThatEndsWithoutTheLockIsInItsHistogram() throws InterruptedException {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (LeaseClient client = LeaseClient.connect("127.0.0.1:1")) {
      new LeaseClientMetrics(client).bindTo(registry);

      assertThat(client.tryHold("l", Duration.ofMillis(20), Duration.ofSeconds(5))).isEmpty();
    }

    Timer waits = registry.get("lease.client.locks.wait").tag("acquired", "false").timer();
    assertThat(waits.totalTime(TimeUnit.MILLISECONDS)).isGreaterThanOrEqualTo(20);
    assertThat(waits.takeSnapshot().histogramCounts()).isNotEmpty();
    assertThat(registry.get("lease.client.locks.held").timer().count()).isZero();
  }

  @Test
  void lossesAreCountedByReason() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    LeaseClient client = LeaseClient.connect("127.0.0.1:1");
    new LeaseClientMetrics(client).bindTo(registry);
    GrantedLease lease =
        new GrantedLease(
            7, Duration.ofMinutes(1), System.nanoTime() + Duration.ofSeconds(59).toNanos());
    KeptLease kept = client.leases().keepAlive(lease, event -> {});
    assertThat(kept.state()).isEqualTo(LeaseState.ALIVE);
    client.close();
    assertThat(kept.lossReason()).contains(LossReason.CLOSED);
    assertThat(
            registry
                .get("lease.client.leases.lost")
                .tag("reason", "closed")
                .functionCounter()
                .count())
        .isEqualTo(1);
    assertThat(registry.get("lease.client.leases").gauge().value()).isZero();
  }
}

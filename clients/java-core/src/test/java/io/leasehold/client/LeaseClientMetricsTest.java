package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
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
    }
    List<String> names = List.of("orders", "client", "client-2");
    for (int i = 0; i < clients.size(); i++) {
      Gauge leases = registry.get("lease.client.leases").tag("client", names.get(i)).gauge();
      await(names.get(i)).until(() -> leases.value() == 1);
      clients.get(i).close();
      assertThat(leases.value()).isZero();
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
    KeptLease expiring =
        client
            .leases()
            .keepAlive(
                new GrantedLease(
                    8, Duration.ofSeconds(1), System.nanoTime() + Duration.ofMillis(500).toNanos()),
                event -> {});
    await().until(() -> client.statistics().leasesLost().containsValue(1L));
    client.close();
    assertThat(kept.lossReason()).contains(LossReason.CLOSED);
    assertThat(registry.get("lease.client.leases.lost").functionCounters())
        .filteredOn(counter -> counter.count() > 0)
        .extracting(counter -> counter.getId().getTag("reason"), FunctionCounter::count)
        .containsExactly(
            tuple(expiring.lossReason().orElseThrow().name().toLowerCase(Locale.ROOT), 1.0));
    assertThat(registry.get("lease.client.leases").gauge().value()).isZero();
  }
}

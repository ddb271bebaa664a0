package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.LeaseKeeper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;

/**
 * Makes thousands of leases expire within one second, repeatedly. They are granted sequentially and
 * get their last renewal together. A few other leases are renewed continuously.
 */
final class ExpiryStorm implements Workload {
  private static final int STORMS = 8;
  private static final int STEADY = 40;
  private static final int STEADY_TTL_SECONDS = 6;

  /** TTL left when granting stops, so that the first leases are renewed before they expire. */
  private static final int SECONDS_LEFT = 4;

  /** Without a pause, a rejected client would retry thousands of times a second. */
  private static final int REFUSED_REST_MILLIS = 50;

  private final int leasesPerClient;
  private final int ttlSeconds;

  /** Barrier at which clients wait before their last renewal. */
  private final CyclicBarrier allGranted = new CyclicBarrier(STORMS);

  ExpiryStorm() {
    this(400, 12);
  }

  private ExpiryStorm(int leasesPerClient, int ttlSeconds) {
    this.leasesPerClient = leasesPerClient;
    this.ttlSeconds = ttlSeconds;
  }

  /** Returns a workload with 20 000 leases, for runs of two minutes and more. */
  static ExpiryStorm large() {
    return new ExpiryStorm(20_000 / STORMS, 50);
  }

  @Override
  public void begin(WorkloadContext context) {
    for (int i = 0; i < STORMS; i++) {
      LeaseKeeper keeper = context.keeper(i);
      context.startClient("storm-" + i, i, client -> storm(client, keeper));
    }
    LeaseKeeper keeper = context.keeper(0);
    Set<Long> steady = ConcurrentHashMap.newKeySet();
    context.startClient("steady", 0, client -> keepSteady(client, keeper, steady));
  }

  private void storm(WorkloadClient client, LeaseKeeper keeper) throws InterruptedException {
    List<Long> leases = new ArrayList<>();
    long startNanos = client.context().clock().nowNanos();
    long grantNanosMax = Duration.ofSeconds(ttlSeconds - SECONDS_LEFT).toNanos();
    while (leases.size() < leasesPerClient
        && client.context().clock().nowNanos() - startNanos < grantNanosMax) {
      Long lease = client.grant(ttlSeconds);
      if (lease != null) {
        client.putKeyOf("storm/", lease);
        leases.add(lease);
      }
      client.sleep(lease == null ? REFUSED_REST_MILLIS : 0);
    }
    try {
      allGranted.await();
    } catch (BrokenBarrierException e) {
      // The context was ended while another client waited.
      throw new InterruptedException();
    }
    // Once, and never again within a storm.
    leases.forEach(lease -> keeper.keep(lease, ttlSeconds, Duration.ofHours(1), Duration.ZERO));
    client.sleep(ttlSeconds * 1000L + 1000);
    leases.forEach(keeper::forget);
  }

  private static void keepSteady(WorkloadClient client, LeaseKeeper keeper, Set<Long> steady)
      throws InterruptedException {
    if (steady.size() < STEADY) {
      Long lease = client.grant(STEADY_TTL_SECONDS);
      if (lease != null) {
        Duration interval = Duration.ofMillis(STEADY_TTL_SECONDS * 300L);
        keeper.keep(lease, STEADY_TTL_SECONDS, interval, interval);
        client.putKeyOf("steady/", lease);
        steady.add(lease);
      }
    }
    client.sleep(100);
  }

  @Override
  public Duration longestTtl() {
    return Duration.ofSeconds(ttlSeconds);
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 40.0, "leases", 15.0, "renewals acknowledged", 15.0);
  }
}

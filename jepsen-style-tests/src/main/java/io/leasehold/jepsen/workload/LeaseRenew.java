package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.LeaseKeeper;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Grants many short leases and renews most on time, some too rarely and some never. Clients later
 * abandon or revoke them. Each has a key, whose deletion shows when it ended.
 */
final class LeaseRenew implements Workload {
  static final int TENANTS = 6;
  private static final int LEASES_PER_TENANT = 40;
  private static final long REST_MILLIS = 50;

  @Override
  public void begin(WorkloadContext context) {
    for (int i = 0; i < TENANTS; i++) {
      context.startClient("tenant-" + i, i, new Tenant(context.keeper(i)));
    }
    context.startClient(
        "lister",
        0,
        client -> {
          client.call(context.listOfLeases());
          client.sleep(1000);
        });
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 30.0, "leases", 2.0, "renewals acknowledged", 15.0);
  }

  /** Has some leases at a time. */
  static final class Tenant implements WorkloadContext.Turn {
    private final LeaseKeeper keeper;
    private final List<Held> held = new ArrayList<>();

    private record Held(long leaseId, long untilNanos) {}

    Tenant(LeaseKeeper keeper) {
      this.keeper = keeper;
    }

    @Override
    public void take(WorkloadClient client) throws InterruptedException {
      long nowNanos = client.context().clock().nowNanos();
      for (Iterator<Held> each = held.iterator(); each.hasNext(); ) {
        Held lease = each.next();
        if (lease.untilNanos() < nowNanos) {
          each.remove();
          giveUp(client, lease.leaseId());
        }
      }
      if (held.size() < LEASES_PER_TENANT) {
        take(client, nowNanos);
      }
      if (!held.isEmpty() && client.chance(0.3)) {
        Held any = held.get(client.random().nextInt(held.size()));
        client.call(new Request.TimeToLive(any.leaseId(), client.chance(0.5)));
      }
      client.sleepAbout(REST_MILLIS);
    }

    private void take(WorkloadClient client, long nowNanos) {
      int ttlSeconds = client.chance(0.7) ? client.between(5, 10) : client.between(2, 4);
      Long lease = client.grant(ttlSeconds);
      if (lease == null) {
        return;
      }
      double manner = client.random().nextDouble();
      if (manner < 0.65) {
        keep(
            lease,
            ttlSeconds,
            ttlSeconds / 3.0 * (0.7 + 0.3 * client.random().nextDouble()),
            client.random());
      } else if (manner < 0.8) {
        // So seldom that one failure is enough to lose it.
        keep(lease, ttlSeconds, ttlSeconds / 1.2, client.random());
      }
      client.putKeyOf("lease/", lease);
      held.add(
          new Held(lease, nowNanos + Duration.ofMillis(client.between(3000, 25_000)).toNanos()));
    }

    private void keep(long lease, long ttlSeconds, double intervalSeconds, Random random) {
      long millis = (long) (intervalSeconds * 1000);
      keeper.keep(
          lease,
          ttlSeconds,
          Duration.ofMillis(millis),
          Duration.ofMillis((long) (millis * random.nextDouble())));
    }

    private void giveUp(WorkloadClient client, long lease) {
      keeper.forget(lease);
      if (client.chance(0.3)) {
        client.call(new Request.Revoke(lease));
      }
    }
  }
}

package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.LeaseKeeper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Renews hundreds of leases of 5 to 10 s every third of their TTL, failing over when a member does
 * not respond. No single-member fault may lose a lease.
 */
final class LeaseSteady implements Workload {

  private static final int LEASES_PER_CLIENT = 100;
  private static final int TTL_SECONDS_MIN = 5;
  private static final int TTL_SECONDS_MAX = 10;
  private static final long REST_MILLIS = 20;
  private static final long LOOK_MILLIS = 500;

  private final int clients;

  LeaseSteady(int leases) {
    clients = leases / LEASES_PER_CLIENT;
  }

  @Override
  public void begin(WorkloadContext context) {
    for (int i = 0; i < clients; i++) {
      context.startClient("steady-" + i, i, new Holder(context.keeper(i)));
    }
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    // The single client serves runs of any length, in which the number of leases does not grow.
    return clients == 1
        ? Map.of("ops ok", 40.0, "renewals acknowledged", 40.0)
        : Map.of("ops ok", 100.0, "leases", 20.0, "renewals acknowledged", 80.0);
  }

  /** Grants its leases and keeps them until the workload ends. */
  private static final class Holder implements WorkloadContext.Turn {
    private final LeaseKeeper keeper;
    private final List<Long> held = new ArrayList<>();

    Holder(LeaseKeeper keeper) {
      this.keeper = keeper;
    }

    @Override
    public void take(WorkloadClient client) throws InterruptedException {
      if (held.size() == LEASES_PER_CLIENT) {
        // A lost lease also shows as the deletion of its key, which all watches cover.
        client.sleep(LOOK_MILLIS);
        return;
      }
      int ttlSeconds = client.between(TTL_SECONDS_MIN, TTL_SECONDS_MAX);
      Long lease = client.grant(ttlSeconds);
      if (lease != null) {
        held.add(lease);
        long intervalMillis = ttlSeconds * 1000L / 3;
        keeper.keep(
            lease,
            ttlSeconds,
            Duration.ofMillis(intervalMillis),
            Duration.ofMillis(client.random().nextLong(intervalMillis)));
        client.putKeyOf("steady/", lease);
      }
      client.sleepAbout(REST_MILLIS);
    }
  }
}

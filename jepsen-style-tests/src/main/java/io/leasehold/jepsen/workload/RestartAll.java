package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.LeaseKeeper;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.Map;

/**
 * Runs a mixed workload for full-cluster restarts: keys with and without leases, renewed and
 * unrenewed leases, and reads immediately afterwards.
 */
final class RestartAll implements Workload {
  private static final int CLIENTS = 4;
  private static final int KEYS = 300;

  @Override
  public void begin(WorkloadContext context) {
    for (int i = 0; i < CLIENTS; i++) {
      LeaseKeeper keeper = context.keeper(i);
      context.startClient("resident-" + i, i, client -> turn(client, keeper));
    }
  }

  private static void turn(WorkloadClient client, LeaseKeeper keeper) throws InterruptedException {
    String key = "plain/" + client.random().nextInt(KEYS);
    double kind = client.random().nextDouble();
    if (kind < 0.4) {
      client.put(key, 0);
    } else if (kind < 0.7) {
      client.call(Request.Range.of(key));
    } else if (kind < 0.75) {
      client.call(new Request.Delete(RecordedKeyRange.one(key), true));
    } else if (kind < 0.9) {
      int ttlSeconds = client.between(5, 12);
      Long lease = client.grant(ttlSeconds);
      if (lease != null) {
        if (client.chance(0.5)) {
          Duration interval = Duration.ofMillis(ttlSeconds * 300L);
          keeper.keep(lease, ttlSeconds, interval, interval);
        }
        client.putKeyOf("leased/", lease);
      }
    } else {
      client.call(client.context().listOfLeases());
    }
    client.sleepAbout(60);
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 10.0, "leases", 1.0);
  }
}

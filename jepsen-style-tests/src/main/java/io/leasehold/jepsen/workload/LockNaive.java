package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.check.Belief;
import io.leasehold.jepsen.check.Property;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Runs clients that never renew but assume that they hold a lock until they release it. Two will
 * assume so at once, which no server can prevent: the checker must report it.
 */
final class LockNaive implements Workload {
  private static final int CLIENTS = 5;
  private static final int TTL_SECONDS = 2;
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  @Override
  public void begin(WorkloadContext context) {
    context.startClients(CLIENTS, "believer", LockNaive::turn);
  }

  private static void turn(WorkloadClient client) throws InterruptedException {
    Long lease = client.grant(TTL_SECONDS);
    if (lease == null) {
      client.sleep(100);
      return;
    }
    String lock = "naive";
    Answer.Acquired acquired =
        client.call(new Request.Acquire(lock, lease), WAIT_MAX).answered(Answer.Acquired.class);
    if (acquired != null) {
      client.sleep(client.between(500, 6000));
      client.call(new Request.Release(lock, acquired.lockKey(), acquired.token()));
    }
    client.sleep(50);
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 1.0, "locks taken", 0.1);
  }

  @Override
  public Belief belief() {
    return Belief.UNTIL_RELEASE;
  }

  @Override
  public Set<Property> mustBeViolated() {
    return Set.of(Property.MUTUAL_EXCLUSION);
  }
}

package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.Map;

/**
 * Renews leases through clients pinned to one member, however long it is unresponsive. A resumed
 * member finds their renewals in its sockets and must know that it is no longer leader.
 */
final class LeasePatient implements Workload {
  private static final int CLIENTS_PER_MEMBER = 6;

  /** As short as possible, so that leases expire while a member is paused. */
  private static final int TTL_SECONDS = 2;

  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final long REST_MILLIS = 300;
  private static final int RENEWALS_MAX = 40;

  @Override
  public void begin(WorkloadContext context) {
    for (int i = 0; i < CLIENTS_PER_MEMBER; i++) {
      context.startPinnedClients("patient-" + i, LeasePatient::turn);
    }
  }

  private static void turn(WorkloadClient client) throws InterruptedException {
    Long lease = client.grant(TTL_SECONDS);
    if (lease == null) {
      client.sleep(REST_MILLIS);
      return;
    }
    client.putKeyOf("patient/", lease);
    for (int renewals = client.between(1, RENEWALS_MAX); renewals > 0; renewals--) {
      client.sleepAbout(REST_MILLIS);
      Op op = client.call(new Request.Renew(lease), PATIENCE);
      if (op.answer() instanceof Answer.Renewed renewed && !renewed.isAlive()) {
        return;
      }
    }
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 15.0, "leases", 0.5, "renewals acknowledged", 10.0);
  }
}

package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.LeaseKeeper;
import java.time.Duration;
import java.util.Map;

/**
 * Tests batched lease renewal under faults, both with clients that fail over and with clients
 * pinned to one member. Batches mix TTLs, include ended leases, and go through members that fail
 * and return. Pinned clients wait for one member, however long it is unresponsive.
 */
final class LeaseBatch implements Workload {
  private static final int PATIENT_KEEPERS_PER_MEMBER = 3;
  private static final int PATIENT_LEASES = 12;

  /** As short as possible, so that leases expire while a member is paused. */
  private static final int PATIENT_TTL_SECONDS = 2;

  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final Duration PATIENT_INTERVAL = Duration.ofMillis(300);
  private static final long REST_MILLIS = 200;

  @Override
  public void begin(WorkloadContext context) {
    for (int i = 0; i < LeaseRenew.TENANTS; i++) {
      context.startClient("tenant-" + i, i, new LeaseRenew.Tenant(context.batchingKeeper(i)));
    }
    for (int i = 0; i < PATIENT_KEEPERS_PER_MEMBER; i++) {
      for (String member : context.members()) {
        LeaseKeeper keeper = context.patientBatchingKeeper(member, PATIENCE);
        context.startClient("patient-" + member + "-" + i, i, client -> keepSome(client, keeper));
      }
    }
  }

  /** Leases that are gone are replaced. */
  private static void keepSome(WorkloadClient client, LeaseKeeper keeper)
      throws InterruptedException {
    if (keeper.kept().size() < PATIENT_LEASES) {
      Long lease = client.grant(PATIENT_TTL_SECONDS);
      if (lease != null) {
        keeper.keep(lease, PATIENT_TTL_SECONDS, PATIENT_INTERVAL, Duration.ZERO);
        client.putKeyOf("patient/", lease);
      }
    }
    client.sleepAbout(REST_MILLIS);
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 40.0, "leases", 2.0, "renewals acknowledged", 30.0);
  }
}

package io.leasehold.jepsen.workload;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Grants long-TTL leases, each with a key, in every fault run, so that checkers can verify that
 * they survive all faults.
 */
public final class LastingLeases {
  private static final int LEASES_MAX = 200;
  private static final long REST_MILLIS = 500;

  private LastingLeases() {}

  public static void begin(WorkloadContext context, long runSeconds) {
    long ttlSeconds = Math.max(WorkloadContext.LASTING_TTL_SECONDS, 2 * runSeconds);
    AtomicInteger granted = new AtomicInteger();
    context.startClient(
        "lasting",
        1,
        client -> {
          if (granted.get() < LEASES_MAX) {
            Long lease = client.grant(ttlSeconds);
            if (lease != null) {
              granted.incrementAndGet();
              context.lasts(lease);
              client.putKeyOf("lasting/", lease);
            }
          }
          client.sleepAbout(REST_MILLIS);
        });
  }
}

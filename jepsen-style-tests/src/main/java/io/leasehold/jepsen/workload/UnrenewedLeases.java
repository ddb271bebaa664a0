package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Grants leases and never renews them, to test that a leader change delays their expiry only
 * slightly and never resets their TTL. Polls them continuously to measure their lifetime.
 */
final class UnrenewedLeases implements Workload {
  private static final int LEASES_AT_A_TIME = 30;
  private static final int WATCHERS = 3;
  private static final int[] TTL_SECONDS = {4, 6, 8, 10, 15, 20, 30};

  @Override
  public void begin(WorkloadContext context) {
    Queue<Long> alive = new ConcurrentLinkedQueue<>();
    AtomicInteger aliveCount = new AtomicInteger();
    context.startClients(
        2,
        "grantor",
        client -> {
          if (aliveCount.get() < LEASES_AT_A_TIME) {
            Long lease = client.grant(TTL_SECONDS[client.random().nextInt(TTL_SECONDS.length)]);
            if (lease != null) {
              client.putKeyOf("idle/", lease);
              alive.add(lease);
              aliveCount.incrementAndGet();
            }
          }
          client.sleepAbout(100);
        });
    context.startClients(
        WATCHERS,
        "onlooker",
        client -> {
          Long lease = alive.poll();
          if (lease == null) {
            client.sleep(50);
            return;
          }
          Op op = client.call(new Request.TimeToLive(lease, false));
          if (op.answer() instanceof Answer.TimeLeft left && left.isGone()) {
            aliveCount.decrementAndGet();
          } else {
            alive.add(lease);
          }
          client.sleep(40);
        });
  }

  @Override
  public Duration longestTtl() {
    return Duration.ofSeconds(Arrays.stream(TTL_SECONDS).max().orElseThrow());
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 15.0, "leases", 0.5);
  }
}

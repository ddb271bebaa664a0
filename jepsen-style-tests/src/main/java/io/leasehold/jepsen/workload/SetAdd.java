package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.Request;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Adds elements to sets and reads whole sets. */
final class SetAdd implements Workload {
  private static final int CLIENTS = 5;

  /** Reads return a whole set, so its size is bounded. */
  private static final int ELEMENTS_OF_A_SET = 100;

  @Override
  public void begin(WorkloadContext context) {
    AtomicLong elements = new AtomicLong();
    context.startClients(CLIENTS, "adder", client -> turn(client, elements));
    context.startPinnedClients("adder", client -> turn(client, elements));
  }

  private static void turn(WorkloadClient client, AtomicLong elements) throws InterruptedException {
    if (client.chance(0.85)) {
      long element = elements.getAndIncrement();
      client.put(setOf(element) + element, 0);
    } else {
      RecordedKeyRange all = RecordedKeyRange.prefix(setOf(elements.get()));
      client.call(new Request.Range(all, 0, client.chance(0.2), 0, false, Request.Order.KEY));
    }
    client.sleepAbout(40);
  }

  private static String setOf(long element) {
    return "set/" + element / ELEMENTS_OF_A_SET + "/";
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 30.0);
  }
}

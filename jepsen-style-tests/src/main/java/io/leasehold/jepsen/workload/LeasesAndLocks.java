package io.leasehold.jepsen.workload;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the clients of {@link LeaseRenew} and {@link LockFenced} side by side. */
final class LeasesAndLocks implements Workload {
  private final List<Workload> parts = List.of(new LeaseRenew(), new LockFenced());

  @Override
  public void begin(WorkloadContext context) {
    parts.forEach(part -> part.begin(context));
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    Map<String, Double> all = new HashMap<>();
    for (Workload part : parts) {
      part.minimumsPerSecond().forEach((name, least) -> all.merge(name, least, Math::max));
    }
    return all;
  }
}

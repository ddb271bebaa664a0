package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.check.Belief;
import io.leasehold.jepsen.check.Property;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** Defines what the clients do during a fault run. An instance serves one run. */
public interface Workload {
  /** Starts the clients, which run until they are stopped. */
  void begin(WorkloadContext context);

  /** Minimum counts per second for a valid run, by counter name. */
  Map<String, Double> minimumsPerSecond();

  /** The longest TTL of its leases, which may outlive its clients by that long. */
  default Duration longestTtl() {
    return Duration.ofSeconds(10);
  }

  /** How long its clients believe that they hold a lock. */
  default Belief belief() {
    return Belief.UNTIL_DEADLINE;
  }

  /** Properties that must be found violated: what these clients do is known to be wrong. */
  default Set<Property> mustBeViolated() {
    return Set.of();
  }
}

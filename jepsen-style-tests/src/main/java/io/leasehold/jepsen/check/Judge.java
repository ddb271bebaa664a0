package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.Demand;
import io.leasehold.jepsen.trace.Entry.Held;
import io.leasehold.jepsen.trace.Sizes;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs all property checkers on a trace. */
public final class Judge {
  private static final List<Checker> CHECKERS =
      List.of(
          new NeverEarly(),
          new OneLife(),
          new Fencing(),
          new LockBelief(),
          new AtomicEnds(),
          new RevokeRevisions(),
          new Durability(),
          new TtlReports(),
          new Watches(),
          new StrictSerializability(),
          new RaftConsistency(),
          new Lateness(),
          new LeaderChangeLateness(),
          new RenewalAvailability(),
          new StableLeader(),
          new Recovery(),
          new Registers());

  private Judge() {}

  public static Verdicts judge(Trace trace, RunParameters parameters) {
    Evidence evidence = Evidence.of(trace);
    List<Verdict> verdicts = new ArrayList<>();
    for (Checker checker : CHECKERS) {
      verdicts.add(checker.check(evidence, parameters));
    }
    List<Held> holds = trace.all(Held.class);
    if (!holds.isEmpty()) {
      verdicts.addAll(Holds.judge(holds, List.of()));
    }
    for (Sizes sizes : trace.all(Sizes.class)) {
      verdicts.add(BoundedResources.judge(sizes, trace));
    }
    List<Demand> demands = trace.all(Demand.class);
    if (!demands.isEmpty()) {
      verdicts.add(Availability.judge(demands));
    }
    Map<String, Double> counters = Counters.of(evidence);
    return new Verdicts(verdicts, counters, missing(counters, parameters));
  }

  private static List<String> missing(Map<String, Double> counters, RunParameters parameters) {
    List<String> missing = new ArrayList<>();
    new TreeMap<>(parameters.minimums())
        .forEach(
            (name, least) -> {
              double count = counters.getOrDefault(name, 0.0);
              if (count < least) {
                missing.add("%s: %.6g, and %.6g are needed".formatted(name, count, least));
              }
            });
    double stalled = counters.getOrDefault("stalled share", 0.0);
    if (stalled > parameters.stalledShareMax()) {
      missing.add("the harness was stalled for %.0f %% of the run".formatted(stalled * 100));
    }
    return missing;
  }
}

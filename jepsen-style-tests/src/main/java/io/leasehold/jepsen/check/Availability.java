package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.Demand;
import java.util.List;

/** Checks that the cluster served whenever a fault run waited for it. */
final class Availability {
  private Availability() {}

  static Verdict judge(List<Demand> demands) {
    Findings findings = new Findings(Property.AVAILABILITY);
    for (Demand demand : demands) {
      if (!demand.met()) {
        findings.violated("not in time: " + demand.what(), demand);
      }
    }
    findings.figure("demands", demands.size());
    return findings.verdict();
  }
}

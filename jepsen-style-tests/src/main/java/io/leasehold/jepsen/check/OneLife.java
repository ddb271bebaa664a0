package io.leasehold.jepsen.check;

import io.leasehold.jepsen.check.LeaseLife.Sighting;
import io.leasehold.jepsen.trace.Op;

/**
 * Checks rule S3: a lease is never seen alive before its grant or after it was seen gone. Its
 * lifetime is one interval exactly if no observation of it begins after one of its absence
 * completes, so two timestamps per lease decide. Equal timestamps prove nothing.
 */
final class OneLife implements Checker {

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    Findings findings = new Findings(Property.NO_RESURRECTION);
    long leases = 0;
    long ended = 0;
    for (LeaseLife life : evidence.leases().all()) {
      Op grant = life.grant();
      Sighting first = life.firstAlive();
      Sighting last = life.lastAlive();
      Sighting dead = life.dead();
      if (grant == null || first == null || last == null) {
        continue;
      }
      leases++;
      if (first.toNanos() < grant.invokedNanos()) {
        findings.violated(
            "lease " + life.leaseId() + " was there before it was asked for", first.entry(), grant);
      }
      if (dead == null) {
        continue;
      }
      ended++;
      if (dead.toNanos() < last.fromNanos()) {
        findings.violated(
            "lease " + life.leaseId() + " was gone, and alive afterwards",
            dead.entry(),
            last.entry());
      }
    }
    if (leases == 0) {
      return Verdict.notApplicable(Property.NO_RESURRECTION, "no lease was granted");
    }
    findings.figure("leases", leases);
    findings.figure("seen gone", ended);
    return findings.verdict();
  }
}

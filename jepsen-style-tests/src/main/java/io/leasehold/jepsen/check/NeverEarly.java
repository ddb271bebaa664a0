package io.leasehold.jepsen.check;

import io.leasehold.jepsen.check.LeaseLife.Promise;
import io.leasehold.jepsen.check.LeaseLife.Sighting;
import java.util.Locale;

/**
 * Checks rule S1: an unrevoked lease never ends before the TTL of its last acknowledged grant or
 * renewal, counted from the send time. This holds across leader changes: an acknowledged renewal
 * found the lease alive and gave it its TTL.
 */
final class NeverEarly implements Checker {

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    Findings findings = new Findings(Property.NEVER_EARLY);
    long leases = 0;
    long ended = 0;
    double narrowestMillis = Double.MAX_VALUE;
    for (LeaseLife life : evidence.leases().all()) {
      if (life.grant() == null) {
        continue;
      }
      leases++;
      Sighting dead = life.dead();
      if (dead == null || life.mayHaveBeenRevokedBy(dead.toNanos())) {
        continue;
      }
      ended++;
      Promise strongest = strongest(life, parameters);
      long until = endNanos(strongest, parameters);
      narrowestMillis = Math.min(narrowestMillis, (dead.toNanos() - until) / 1e6);
      if (dead.toNanos() < until) {
        findings.violated(
            String.format(
                Locale.ROOT,
                "lease %d was gone %.1f ms before its TTL of %d s was over",
                life.leaseId(),
                (until - dead.toNanos()) / 1e6,
                strongest.ttlSeconds()),
            strongest.op(),
            dead.entry());
      }
    }
    if (leases == 0) {
      return Verdict.notApplicable(Property.NEVER_EARLY, "no lease was granted");
    }
    findings.figure("leases", leases);
    findings.figure("ended by expiry", ended);
    if (ended > 0) {
      findings.figure("narrowest margin, ms", narrowestMillis);
    }
    return findings.verdict();
  }

  private static Promise strongest(LeaseLife life, RunParameters parameters) {
    Promise strongest = life.promises().get(0);
    for (Promise promise : life.promises()) {
      if (endNanos(promise, parameters) > endNanos(strongest, parameters)) {
        strongest = promise;
      }
    }
    return strongest;
  }

  private static long endNanos(Promise promise, RunParameters parameters) {
    return promise.op().invokedNanos() + parameters.shortestNanos(promise.ttlSeconds());
  }
}

package io.leasehold.jepsen.check;

import io.leasehold.jepsen.check.LeaseLife.Sighting;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Trace;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a client that renews every third of the TTL, through any responding member, keeps its
 * lease unless a fault took the leader its majority. Skips leases that were renewed less often or
 * may have been revoked.
 */
final class RenewalAvailability implements Checker {

  /** A client's timer is never exact. */
  private static final double SLACK = 1.25;

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {

    Findings findings = new Findings(Property.RENEWALS_SUCCEED);
    long kept = 0;
    long lost = 0;
    for (LeaseLife life : evidence.leases().all()) {
      Sighting dead = life.dead();
      if (life.grant() == null
          || life.ttlSeconds() < parameters.renewableTtlSecondsMin()
          || life.revoke() != null
          || life.renewalAttempts().isEmpty()) {
        continue;
      }
      boolean steady = isSteady(life, evidence.trace());
      if (!steady) {
        findings.count("left out: not renewed in time");
      } else if (dead == null || endedUnrenewed(life, dead)) {
        kept++;
      } else if (isExcused(life, dead, evidence.trace(), parameters)) {
        findings.count("left out: lost in an outage");
      } else {
        lost++;
        findings.violated(
            "lease %d of %d s was lost though its client renewed it in time"
                .formatted(life.leaseId(), life.ttlSeconds()),
            life.grant(),
            life.renewalAttempts().get(life.renewalAttempts().size() - 1),
            dead.entry());
      }
    }
    if (kept + lost == 0) {
      return Verdict.notApplicable(
          Property.RENEWALS_SUCCEED, "no lease was renewed every third of its TTL");
    }
    findings.figure("leases renewed in time", kept + lost);
    findings.figure("leases lost", lost);
    return findings.verdict();
  }

  /**
   * Whether the last renewals fell into a fault that promises none, or into the recovery from it.
   */
  private static boolean isExcused(
      LeaseLife life, Sighting dead, Trace trace, RunParameters parameters) {
    long sinceNanos =
        dead.toNanos() - parameters.longestNanos(life.ttlSeconds()) - parameters.recoveryNanosMax();
    return trace.faults().stream()
        .anyMatch(
            fault ->
                !parameters.reachOf(fault).keepsLeases()
                    && fault.overlaps(sinceNanos, dead.toNanos()));
  }

  /** Whether attempts followed each other closely for as long as the lease was seen. */
  private static boolean isSteady(LeaseLife life, Trace trace) {
    long gapMax = gapMaxNanos(life);
    Op grant = life.grant();
    long last = grant == null ? 0 : grant.invokedNanos();
    List<Op> attempts = life.renewalAttempts();
    Sighting dead = life.dead();
    for (Op attempt : attempts) {
      if (dead != null && attempt.invokedNanos() > dead.toNanos()) {
        break;
      }
      if (attempt.invokedNanos() - last > gapMax
          || trace.stalledNanos(last, attempt.invokedNanos()) > gapMax / 2) {
        return false;
      }
      last = attempt.invokedNanos();
    }
    return true;
  }

  /** Whether the lease ended only after the client stopped renewing, which is not a loss. */
  private static boolean endedUnrenewed(LeaseLife life, Sighting dead) {
    long gapMax = gapMaxNanos(life);
    List<Op> attempts = life.renewalAttempts();
    return dead.toNanos() - attempts.get(attempts.size() - 1).invokedNanos() > gapMax;
  }

  private static long gapMaxNanos(LeaseLife life) {
    return (long) (TimeUnit.SECONDS.toNanos(life.ttlSeconds()) / 3.0 * SLACK);
  }
}

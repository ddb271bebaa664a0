package io.leasehold.jepsen.check;

import io.leasehold.jepsen.check.LeaseLife.Promise;
import io.leasehold.jepsen.check.LeaseLife.Sighting;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.MemberState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Checks rule S2: each leader change extends an unrenewed lease by at most the outage, one
 * checkpoint interval and one election timeout. It never restores the full TTL. {@link Outages}
 * says what counts as an outage.
 *
 * <p>A lease seen alive past its bound is a violation, even if its end was never observed.
 */
final class LeaderChangeLateness implements Checker {

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    List<Long> changes = leaderChanges(evidence);
    if (changes.isEmpty()) {
      return Verdict.notApplicable(Property.BOUNDED_EXTENSION, "the leader never changed");
    }
    Outages outages = new Outages(evidence.trace(), parameters);
    Findings findings = new Findings(Property.BOUNDED_EXTENSION);
    findings.figure("leader changes", changes.size());
    long judged = 0;
    long most = 0;
    long steepestNanos = 0;
    for (LeaseLife life : evidence.leases().all()) {
      Promise last = Lateness.lastPromise(life, parameters);
      Sighting seen = life.lastAlive();
      Sighting dead = life.dead();
      if (last == null
          || seen == null
          || life.mayHaveBeenRevokedBy(seen.fromNanos())
          || Lateness.mayStillBeRenewed(evidence.trace(), life, last)) {
        continue;
      }
      long startNanos = last.op().returnedNanos();
      boolean observed = dead != null && Lateness.isObserved(dead, seen.fromNanos(), parameters);
      long endNanos = observed && dead != null ? dead.toNanos() : seen.fromNanos();
      Entry witness = observed && dead != null ? dead.entry() : seen.entry();
      int survived = between(changes, startNanos, endNanos);
      if (survived == 0) {
        continue;
      }
      judged++;
      most = Math.max(most, survived);
      long lateNanos =
          endNanos
              - Lateness.dueNanos(last, parameters)
              - outages.nanosBetween(startNanos, endNanos)
              - evidence.trace().stalledNanos(startNanos, endNanos);
      steepestNanos = Math.max(steepestNanos, lateNanos / survived);
      long allowedNanos =
          parameters.latenessNanosMax()
              + survived * parameters.leaderChangeNanosMax()
              + life.marginNanos(survived);
      if (lateNanos > allowedNanos) {
        findings.violated(
            String.format(
                Locale.ROOT,
                "lease %d outlived its TTL of %d s by %.1f s in %d leader changes; %.1f s are allowed",
                life.leaseId(),
                last.ttlSeconds(),
                lateNanos / 1e9,
                survived,
                allowedNanos / 1e9),
            last.op(),
            witness);
      }
    }
    if (judged == 0) {
      return Verdict.notApplicable(
          Property.BOUNDED_EXTENSION, "no lease lived through a leader change unrenewed");
    }
    findings.figure("leases judged", judged);
    findings.figure("most leader changes of one lease", most);
    findings.figure("most added by a leader change, ms", steepestNanos / 1e6);
    return findings.verdict();
  }

  /** When each leader but the first was first seen. */
  static List<Long> leaderChanges(Evidence evidence) {
    List<Long> changes = new ArrayList<>();
    Set<Long> terms = new HashSet<>();
    for (MemberState state : evidence.trace().memberStates()) {
      if (state.leader() && terms.add(state.term())) {
        changes.add(state.atNanos());
      }
    }
    return changes.isEmpty() ? changes : changes.subList(1, changes.size());
  }

  private static int between(List<Long> sorted, long from, long to) {
    return Math.max(0, firstAfter(sorted, to) - firstAfter(sorted, from));
  }

  private static int firstAfter(List<Long> sorted, long nanos) {
    int at = Collections.binarySearch(sorted, nanos);
    return at >= 0 ? at + 1 : -at - 1;
  }
}

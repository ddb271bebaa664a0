package io.leasehold.jepsen.check;

import io.leasehold.jepsen.check.LeaseLife.Promise;
import io.leasehold.jepsen.check.LeaseLife.Sighting;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.WatchAnswer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks rule S2: a lease that is no longer renewed ends soon after its TTL. The allowed lateness
 * depends on the faults active at its deadline; without a quorum no lease can end. Harness stalls
 * are subtracted.
 *
 * <p>A lease is skipped if a renewal of unknown outcome may have been in flight, if it may have
 * been revoked, or if it was polled too rarely to time its end.
 */
final class Lateness implements Checker {

  /** Name fragments of faults that delay peer messages without losing any. */
  private static final List<String> HOLDING = List.of("LINK", "PARTITION", "PAUSE");

  private static final String CUT = "PARTITION";

  /** Time after a link heals until the OS has retransmitted the lost packets. */
  private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    Findings findings = new Findings(Property.BOUNDED_LATE);
    List<Double> millis = new ArrayList<>();
    ends(evidence, parameters, findings).forEach(end -> millis.add(end.lateMillis()));
    if (millis.isEmpty()) {
      return findings.notApplicableUnlessViolated("no end of a lease was observed");
    }
    Collections.sort(millis);
    findings.figure("ends observed", millis.size());
    findings.figure("lateness p50, ms", millis.get((millis.size() - 1) / 2));
    findings.figure("lateness p99, ms", millis.get((int) ((millis.size() - 1) * 0.99)));
    findings.figure("lateness max, ms", millis.get(millis.size() - 1));
    return findings.verdict();
  }

  /** Returns every observed lease end. Skipped and late ones are added to the findings. */
  static List<LeaseEnd> ends(Evidence evidence, RunParameters parameters, Findings findings) {
    List<LeaseEnd> ends = new ArrayList<>();
    List<Long> leaderChanges = LeaderChangeLateness.leaderChanges(evidence);
    for (LeaseLife life : evidence.leases().all()) {
      Promise last = lastPromise(life, parameters);
      if (last == null) {
        continue;
      }
      long dueNanos = dueNanos(last, parameters);
      Sighting alive = life.lastAlive();
      Sighting dead = life.dead();
      if (life.mayHaveBeenRevokedBy(dead == null ? Long.MAX_VALUE : dead.toNanos())) {
        continue;
      }
      if (mayStillBeRenewed(evidence.trace(), life, last)) {
        findings.count("left out: a renewal may have been under way");
        continue;
      }
      long provenNanos = alive == null ? 0 : alive.fromNanos();
      boolean observed = dead != null && isObserved(dead, provenNanos, parameters);
      // The last observation alive is a lower bound on lateness; the first one gone, an upper
      // bound.
      long endNanos = observed && dead != null ? dead.toNanos() : provenNanos;
      if (!observed && provenNanos <= dueNanos) {
        findings.count(dead == null ? "left out: not due in time" : "left out: not observed");
        continue;
      }
      double late =
          lateNanos(evidence.trace(), parameters, last.op().returnedNanos(), dueNanos, endNanos)
              / 1e6;
      long marginNanos = life.marginNanos(survived(leaderChanges, last, endNanos));
      double allowed =
          (allowedNanos(evidence.trace(), leaderChanges, parameters, last, endNanos) + marginNanos)
              / 1e6;
      ends.add(new LeaseEnd(life.leaseId(), last.op(), dueNanos, endNanos, late, allowed));
      if (late > allowed) {
        findings.violated(
            "lease %d ended %.0f ms late, or later; %.0f ms are allowed"
                .formatted(life.leaseId(), late, allowed),
            last.op(),
            observed && dead != null ? dead.entry() : alive == null ? null : alive.entry());
      }
    }
    return ends;
  }

  /** Whether the end time is known, from a watch event or frequent enough polling. */
  static boolean isObserved(Sighting dead, long aliveNanos, RunParameters parameters) {
    return dead.entry() instanceof WatchAnswer
        || dead.toNanos() - aliveNanos <= parameters.observationNanosMax();
  }

  /** The acknowledged grant or renewal with the latest possible deadline. */
  static @Nullable Promise lastPromise(LeaseLife life, RunParameters parameters) {
    Promise last = null;
    for (Promise promise : life.promises()) {
      if (last == null || dueNanos(promise, parameters) > dueNanos(last, parameters)) {
        last = promise;
      }
    }
    return life.grant() == null ? null : last;
  }

  /** The latest possible deadline: the renewal took effect no later than its response. */
  static long dueNanos(Promise promise, RunParameters parameters) {
    return promise.op().returnedNanos() + parameters.longestNanos(promise.ttlSeconds());
  }

  /**
   * Whether an unanswered renewal may have arrived after all acknowledged ones. Even one abandoned
   * before the last acknowledged one was sent could arrive later. Clients prevent that by closing
   * its stream, unless a member had forwarded it over a link that delayed it.
   */
  static boolean mayStillBeRenewed(Trace trace, LeaseLife life, Promise last) {
    for (Op op : life.unknownRenewals()) {
      if (underWayUntilNanos(trace, op) > last.op().invokedNanos()) {
        return true;
      }
    }
    return false;
  }

  private static long underWayUntilNanos(Trace trace, Op op) {
    long until = op.returnedNanos();
    for (FaultWindow fault : trace.faults()) {
      if (HOLDING.stream().anyMatch(fault.kind()::contains)
          && fault.overlaps(op.invokedNanos() - holdsOnNanos(fault), op.returnedNanos())) {
        until = Math.max(until, Math.max(op.returnedNanos(), fault.toNanos()) + RETRY_NANOS_MAX);
      }
    }
    return until;
  }

  /** Data sent over a cut link is delayed until the link recovers. */
  private static long holdsOnNanos(FaultWindow fault) {
    return fault.kind().contains(CUT) ? RETRY_NANOS_MAX : 0;
  }

  private static long lateNanos(
      Trace trace, RunParameters parameters, long promisedNanos, long dueNanos, long endNanos) {
    long from = dueNanos;
    long graceNanos = 0;
    for (FaultWindow fault : trace.faults()) {
      // TTLs do not run without a quorum: each lease keeps its remaining time.
      if (parameters.quorumLossFaults().contains(fault.kind())
          && fault.overlaps(promisedNanos, Math.min(from + graceNanos, endNanos))) {
        from += fault.toNanos() - Math.max(fault.fromNanos(), promisedNanos);
        // A further outage that begins within this one's budget also postpones the end.
        graceNanos = parameters.latenessNanosMaxByFault().getOrDefault(fault.kind(), 0L);
      }
    }
    return endNanos <= from
        ? endNanos - from
        : endNanos - from - trace.stalledNanos(from, endNanos);
  }

  private static long survived(List<Long> leaderChanges, Promise last, long endNanos) {
    return leaderChanges.stream()
        .filter(at -> at >= last.op().invokedNanos() && at <= endNanos)
        .count();
  }

  private static long allowedNanos(
      Trace trace,
      List<Long> leaderChanges,
      RunParameters parameters,
      Promise last,
      long endNanos) {
    // Rule S2: each leader change since the last renewal may add its share.
    long survived = survived(leaderChanges, last, endNanos);
    long allowed = parameters.latenessNanosMax() + survived * parameters.leaderChangeNanosMax();
    for (long change : leaderChanges) {
      // A new leader extends every lease, even without a fault. A lease renewed soon afterwards
      // keeps that extension.
      long sinceNanos = Math.max(0, last.op().invokedNanos() - change);
      if (change <= endNanos && sinceNanos < parameters.leaderChangeNanosMax()) {
        allowed =
            Math.max(
                allowed,
                parameters.latenessNanosMax() + parameters.leaderChangeNanosMax() - sinceNanos);
      }
    }
    long byFault = 0;
    int further = -1;
    for (FaultWindow fault : trace.faults()) {
      // Each fault since the last renewal may have postponed the deadline further.
      long most = parameters.latenessNanosMaxByFault().getOrDefault(fault.kind(), 0L);
      if (most > 0 && fault.overlaps(last.op().invokedNanos(), endNanos)) {
        byFault = Math.max(byFault, most);
        further++;
      }
    }
    return further <= 0
        ? Math.max(allowed, byFault)
        : Math.max(allowed, byFault + further * parameters.leaderChangeNanosMax());
  }
}

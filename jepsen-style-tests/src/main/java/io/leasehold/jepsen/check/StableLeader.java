package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Trace;
import java.util.List;

/**
 * Checks that a leader's term ends only after a fault that gives it a reason, or a stall of the
 * whole machine.
 */
final class StableLeader implements Checker {
  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    Findings findings = new Findings(Property.STABLE_LEADER);
    MemberState led = null;
    long judgedNanos = 0;
    for (MemberState state : evidence.trace().memberStates()) {
      if (state.leader() && (led == null || state.term() >= led.term())) {
        if (led != null && !hasReason(led, state, evidence.trace(), parameters)) {
          judgedNanos += state.atNanos() - led.atNanos();
          if (state.term() > led.term()) {
            findings.violated(
                "%s gave up term %d without need".formatted(led.node(), led.term()), led, state);
          }
        }
        led = state;
      }
    }
    findings.figure("seconds judged", judgedNanos / 1e9);
    return judgedNanos == 0
        ? findings.notApplicableUnlessViolated("the leader always had a reason to give way")
        : findings.verdict();
  }

  private static boolean hasReason(
      MemberState led, MemberState next, Trace trace, RunParameters parameters) {
    long sinceNanos = led.atNanos() - parameters.recoveryNanosMax();
    // The start of the cluster counts as a recovery.
    return sinceNanos < 0
        || trace.stalledNanos(led.atNanos() - parameters.observationNanosMax(), next.atNanos()) > 0
        || trace.faults().stream()
            .filter(fault -> fault.overlaps(sinceNanos, next.atNanos()))
            .anyMatch(
                fault ->
                    !parameters
                        .reachOf(fault)
                        .spares(led.node(), List.of(fault.target().split(",", -1))));
  }
}

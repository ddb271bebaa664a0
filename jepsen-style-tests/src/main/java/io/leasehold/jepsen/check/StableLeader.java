package io.leasehold.jepsen.check;

import io.leasehold.jepsen.history.Entry.MemberState;
import io.leasehold.jepsen.history.History;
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
    for (MemberState state : evidence.history().memberStates()) {
      if (state.leader() && (led == null || state.term() >= led.term())) {
        if (led != null
            && state.term() > led.term()
            && !hasReason(led, state, evidence.history(), parameters)) {
          findings.violated(
              "%s gave up term %d without need".formatted(led.node(), led.term()), led, state);
        }
        led = state;
      }
    }
    return led == null
        ? Verdict.notApplicable(Property.STABLE_LEADER, "no leader was seen")
        : findings.verdict();
  }

  private static boolean hasReason(
      MemberState led, MemberState next, History history, RunParameters parameters) {
    long sinceNanos = led.atNanos() - parameters.recoveryNanosMax();
    // The start of the cluster counts as a recovery.
    return sinceNanos < 0
        || history.stalledNanos(led.atNanos() - parameters.observationNanosMax(), next.atNanos())
            > 0
        || history.faults().stream()
            .filter(fault -> fault.overlaps(sinceNanos, next.atNanos()))
            .anyMatch(
                fault ->
                    !parameters
                        .reachOf(fault)
                        .spares(led.node(), List.of(fault.target().split(",", -1))));
  }
}

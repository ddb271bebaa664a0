package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Trace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks rule S10: a term has one leader, no member's term decreases, and members that applied the
 * same entries have the same state.
 */
final class RaftConsistency implements Checker {

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    Findings findings = new Findings(Property.DETERMINISTIC_APPLY);
    Map<Long, MemberState> leaders = new HashMap<>();
    Map<String, MemberState> latest = new HashMap<>();
    Map<Long, MemberState> digests = new HashMap<>();
    long compared = 0;
    for (MemberState state : evidence.trace().memberStates()) {
      MemberState leader = state.leader() ? leaders.putIfAbsent(state.term(), state) : null;
      if (leader != null && !leader.node().equals(state.node())) {
        findings.violated("term " + state.term() + " has two leaders", leader, state);
      }
      MemberState earlier = latest.put(state.node(), state);
      if (earlier != null
          && earlier.term() > state.term()
          && !wasEmptied(evidence.trace(), earlier, state)) {
        findings.violated(state.node() + " went back to an earlier term", earlier, state);
      }
      MemberState same =
          state.digest().isEmpty() ? null : digests.putIfAbsent(state.appliedIndex(), state);
      if (same != null) {
        compared++;
        if (!same.digest().equals(state.digest())) {
          findings.violated(
              "two states were made of the same entries, up to " + state.appliedIndex(),
              same,
              state);
        }
      }
    }
    if (latest.isEmpty()) {
      return Verdict.notApplicable(
          Property.DETERMINISTIC_APPLY, "no member was asked for its state");
    }
    findings.figure("terms with a leader", leaders.size());
    findings.figure("digests compared", compared);
    return findings.verdict();
  }

  /** A member whose directory was emptied knows no term until a leader reaches it. */
  private static boolean wasEmptied(Trace trace, MemberState before, MemberState after) {
    return after.appliedIndex() == 0
        && trace.faults().stream()
            .filter(fault -> fault.kind().matches("(WIPE|FLIP|WAL|REPLACE)_.*"))
            .filter(fault -> List.of(fault.target().split(",", -1)).contains(after.node()))
            .anyMatch(fault -> fault.overlaps(before.atNanos(), after.atNanos()));
  }
}

package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no member stays alive without making progress. A member whose disk fails to persist
 * writes must exit. A member that reports its state must catch up with the others some time after
 * the last fault.
 */
public final class SilentMembers {

  /** Name prefixes of faults after which a member must exit. */
  private static final String FATAL = "FAILING_DISK";

  private SilentMembers() {}

  public static Verdict judge(List<UnexpectedExit> ends, Trace trace, RunParameters parameters) {
    Findings findings = new Findings(Property.NO_HANGS);
    long stopped = 0;
    for (FaultWindow fault : trace.faults()) {
      if (fault.kind().startsWith(FATAL)) {
        for (String member : fault.target().split(",", -1)) {
          if (ends.stream().anyMatch(end -> isDuring(fault, member, end))) {
            stopped++;
          } else {
            findings.violated(member + " went on though its disk refused what it wrote", fault);
          }
        }
      }
    }
    long states = judgeStates(trace, parameters, findings);
    if (states == 0 && stopped == 0 && findings.isClean()) {
      return Verdict.notApplicable(
          Property.NO_HANGS, "no member was looked at long enough after a fault");
    }
    findings.figure("members stopped by their disks", stopped);
    findings.figure("states judged", states);
    return findings.verdict();
  }

  private static boolean isDuring(FaultWindow fault, String member, UnexpectedExit end) {
    return end.member().equals(member)
        && end.atNanos() >= fault.fromNanos()
        && end.atNanos() <= fault.toNanos();
  }

  /** Returns how many states were read late enough after the last fault to be conclusive. */
  private static long judgeStates(Trace trace, RunParameters parameters, Findings findings) {
    List<MemberState> progress = new ArrayList<>();
    Set<String> found = new HashSet<>();
    long judged = 0;
    for (MemberState state : trace.memberStates()) {
      // While the harness was stalled, the member may have been too.
      long enoughNanos = state.atNanos() - parameters.recoveryNanosMax();
      long sinceNanos = enoughNanos - trace.stalledNanos(enoughNanos, state.atNanos());
      boolean wasQuiet =
          trace.faults().stream().noneMatch(each -> each.overlaps(sinceNanos, state.atNanos()));
      MemberState then = lastUntil(progress, sinceNanos);
      if (wasQuiet && then != null) {
        judged++;
        if (state.appliedIndex() < then.appliedIndex() && found.add(state.node())) {
          findings.violated(
              "%s still had not applied entry %d, %.0f s after %s had"
                  .formatted(
                      state.node(),
                      then.appliedIndex(),
                      (state.atNanos() - then.atNanos()) / 1e9,
                      then.node()),
              then,
              state);
        }
      }
      if (progress.isEmpty()
          || progress.get(progress.size() - 1).appliedIndex() < state.appliedIndex()) {
        progress.add(state);
      }
    }
    return judged;
  }

  /** Returns the most advanced member at a given time. */
  private static @Nullable MemberState lastUntil(List<MemberState> progress, long nanos) {
    int low = 0;
    int high = progress.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (progress.get(middle).atNanos() <= nanos) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? null : progress.get(low - 1);
  }
}

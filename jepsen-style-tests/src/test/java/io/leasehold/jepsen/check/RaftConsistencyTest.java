package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.nanos;

import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.MemberState;
import org.junit.jupiter.api.Test;

class RaftConsistencyTest {
  private final Checker checker = new RaftConsistency();

  @Test
  void oneLeaderPerTermAndOneStatePerIndexPass() {
    new TraceBuilder()
        .with(state("n1", 1, 1, true, 5, "a"))
        .with(state("n2", 1, 1, false, 5, "a"))
        .with(state("n2", 2, 2, true, 6, "b"))
        .with(state("n1", 3, 2, false, 6, "b"))
        .with(state("n3", 4, 2, false, 6, ""))
        .isFine(checker);
  }

  @Test
  void deposedLeaderMayStillClaimItsOldTerm() {
    new TraceBuilder()
        .with(state("n1", 1, 1, true, 5, ""))
        .with(state("n2", 2, 2, true, 6, ""))
        .with(state("n1", 3, 1, true, 5, ""))
        .isFine(checker);
  }

  @Test
  void twoLeadersOfOneTermAreAViolation() {
    new TraceBuilder()
        .with(state("n1", 1, 1, true, 5, ""))
        .with(state("n2", 9, 1, true, 6, ""))
        .isRefused(checker, "term 1 has two leaders");
  }

  @Test
  void aTermThatGoesBackIsAViolation() {
    new TraceBuilder()
        .with(state("n1", 2, 1, false, 5, ""))
        .with(state("n1", 1, 2, false, 5, ""))
        .isRefused(checker, "n1 went back to an earlier term");
  }

  @Test
  void onlyAWipedMemberMayForgetItsTerm() {
    termIsForgottenAfter("WIPE_ONE", "n1").isFine(checker);
    termIsForgottenAfter("WIPE_ONE", "n2").isRefused(checker, "n1 went back");
    termIsForgottenAfter("KILL_ONE", "n1").isRefused(checker, "n1 went back");
  }

  private static TraceBuilder termIsForgottenAfter(String fault, String target) {
    return new TraceBuilder()
        .with(state("n1", 1, 3, false, 5, ""))
        .with(new FaultWindow(fault, target, nanos(2), nanos(3)))
        .with(state("n1", 4, 1, false, 0, ""));
  }

  @Test
  void differentStatesOfTheSameEntriesAreAViolation() {
    new TraceBuilder()
        .with(state("n1", 1, 1, true, 5, "a"))
        .with(state("n2", 2, 1, false, 6, "b"))
        .with(state("n2", 3, 1, false, 5, "c"))
        .isRefused(checker, "up to 5");
  }

  @Test
  void aMemberThatForgotItsStateInARestartIsAViolation() {
    new TraceBuilder()
        .with(state("n1", 1, 1, true, 5, "a"))
        .with(state("n1", 2, 1, true, 5, "b"))
        .isRefused(checker, "up to 5");
  }

  @Test
  void notApplicableWithoutMemberStates() {
    new TraceBuilder().doesNotApply(checker);
  }

  private static MemberState state(
      String node, long at, long term, boolean leader, long applied, String digest) {
    return new MemberState(node, nanos(at), term, leader, applied, applied, 0, digest);
  }
}

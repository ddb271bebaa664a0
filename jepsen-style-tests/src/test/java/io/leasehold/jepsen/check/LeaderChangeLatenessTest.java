package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.deletes;
import static io.leasehold.jepsen.check.TraceBuilder.leaseOf;
import static io.leasehold.jepsen.check.TraceBuilder.nanos;
import static io.leasehold.jepsen.check.TraceBuilder.puts;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Entry.MemberState;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeaderChangeLatenessTest {
  private static final RunParameters PARAMETERS =
      RunParameters.defaults()
          .withLeaderChangeNanosMax(nanos(2000))
          .withQuorumLossFaults(Set.of("hanging majority"));

  private final Checker checker = new LeaderChangeLateness();

  @Test
  void eachLeaderChangeAddsABoundedAllowance() {
    // TTL 4 s, two changes of 2 s each, and the second that any lease may be late.
    assertThat(ruling(changes(2).left(1, 1, 4, 8900, 8905).gone(1, 9000, 9010)))
        .isEqualTo(Ruling.OK);
    assertThat(ruling(changes(2).left(1, 1, 4, 8900, 8905).gone(1, 9000, 9011)))
        .isEqualTo(Ruling.VIOLATED);
  }

  @Test
  void ttlThatRestartsAtEachLeaderChangeIsAViolation() {
    Verdict verdict = changes(3).left(1, 3, 4, 12_000, 12_005).judgedBy(checker, PARAMETERS);
    assertThat(verdict.ruling()).isEqualTo(Ruling.VIOLATED);
    assertThat(verdict.reason()).contains("lease 1 outlived its TTL of 4 s").contains("3 leader");
  }

  @Test
  void aWatchShowsWhenAnUnpolledLeaseEnded() {
    assertThat(ruling(endingUnderAWatch(6900))).isEqualTo(Ruling.OK);
    assertThat(ruling(endingUnderAWatch(7100))).isEqualTo(Ruling.VIOLATED);
  }

  /** A lease that lives through one change, whose key goes then. */
  private static TraceBuilder endingUnderAWatch(long at) {
    return changes(1)
        .put("k", "v", 1, 2, 20, 30)
        .canonical(1)
        .watched(1, 31, puts("k", "v", 2, 2, 1, 1))
        .watched(1, at, deletes("k", 3));
  }

  @Test
  void onlyChangesWithinTheLeasesLifeCount() {
    TraceBuilder trace =
        new TraceBuilder().with(leader(1, 0)).with(leader(2, 5)).with(leader(3, 1000));
    busy(trace).granted(1, 4, 10, 20).left(1, 1, 4, 6900, 6905);
    assertThat(ruling(trace)).isEqualTo(Ruling.OK);
    assertThat(trace.judgedBy(checker, PARAMETERS).figure("most leader changes of one lease"))
        .isEqualTo(1);
    assertThat(ruling(trace.left(1, 1, 4, 7100, 7101))).isEqualTo(Ruling.VIOLATED);
  }

  @Test
  void timeWithoutResponsesDoesNotCountAsLateness() {
    TraceBuilder quiet =
        new TraceBuilder().with(leader(1, 0)).with(leader(2, 3000)).granted(1, 4, 0, 10);
    // From 10 to 9000 no client got a response.
    assertThat(ruling(quiet.left(1, 1, 4, 8990, 9000))).isEqualTo(Ruling.OK);
  }

  @Test
  void timeInWhichNoMajorityCanWriteDoesNotCountAlthoughReadsAreAnswered() {
    // Without the fault of 5 s, the lease would have to end by 7010.
    assertThat(ruling(withFault("hanging majority").left(1, 1, 4, 12_010, 12_011)))
        .isEqualTo(Ruling.OK);
    assertThat(ruling(withFault("hanging majority").left(1, 1, 4, 12_011, 12_012)))
        .isEqualTo(Ruling.VIOLATED);
  }

  @Test
  void faultThatLeavesAMajorityExcusesNothing() {
    assertThat(ruling(withFault("hanging minority").left(1, 1, 4, 7100, 7101)))
        .isEqualTo(Ruling.VIOLATED);
  }

  @Test
  void faultExcusesNothingWhileWritesAreAcknowledged() {
    TraceBuilder puts = withFault("hanging majority");
    TraceBuilder grants = withFault("hanging majority");
    for (int at = 2000; at < 7000; at += 100) {
      puts.put("other", "v", 0, at, at, at + 10);
      grants.granted(at, 60, at, at + 10);
    }
    assertThat(ruling(puts.left(1, 1, 4, 7100, 7101))).isEqualTo(Ruling.VIOLATED);
    assertThat(ruling(grants.left(1, 1, 4, 7100, 7101))).isEqualTo(Ruling.VIOLATED);
  }

  @Test
  void outagesThatOverlapCountOnce() {
    TraceBuilder trace = withFault("hanging majority").fault("hanging majority", "", 3000, 6000);
    assertThat(ruling(trace.left(1, 1, 4, 12_011, 12_012))).isEqualTo(Ruling.VIOLATED);
  }

  /** A lease that lives through one change and a fault from 2000 to 7000. */
  private static TraceBuilder withFault(String kind) {
    return changes(1).fault(kind, "", 2000, 7000);
  }

  @Test
  void aRenewalRestartsTheLifetime() {
    assertThat(ruling(changes(2).renewed(1, 4, 9000, 9001).left(1, 1, 4, 12_000, 12_001)))
        .isEqualTo(Ruling.NOT_APPLICABLE);
    assertThat(ruling(changes(2).renewalUnknown(1, 4000, 4100).left(1, 1, 4, 12_000, 12_001)))
        .isEqualTo(Ruling.NOT_APPLICABLE);
  }

  @Test
  void notApplicableWithoutLeaderChanges() {
    new TraceBuilder().with(leader(1, 0)).granted(1, 4, 0, 10).doesNotApply(checker);
    new TraceBuilder()
        .with(leader(1, 0))
        .with(leader(1, 9))
        .granted(1, 4, 0, 10)
        .doesNotApply(checker);
  }

  private Ruling ruling(TraceBuilder trace) {
    return trace.rulingOf(checker, PARAMETERS);
  }

  /** A lease granted at 10, and so many changes a second apart. */
  private static TraceBuilder changes(int count) {
    TraceBuilder trace = leaseOf(4);
    for (int term = 1; term <= count + 1; term++) {
      trace.with(leader(term, term * 1000L - 1000));
    }
    return busy(trace);
  }

  private static TraceBuilder busy(TraceBuilder trace) {
    for (int at = 0; at < 13_000; at += 100) {
      trace.read("other", 1, at, at + 10);
    }
    return trace;
  }

  private static MemberState leader(long term, long at) {
    return new MemberState("n" + term, nanos(at), term, true, 1, 1, 0, "");
  }
}

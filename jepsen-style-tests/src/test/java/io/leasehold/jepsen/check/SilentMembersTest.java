package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Entry.Stall;
import io.leasehold.jepsen.trace.Trace;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the check for hangs with members that have ten seconds to recover after a fault. */
class SilentMembersTest {
  private static Verdict judge(List<UnexpectedExit> ends, Entry... entries) {
    return SilentMembers.judge(ends, Trace.of(entries), RunParameters.defaults());
  }

  private static FaultWindow fault(String kind, String target) {
    return new FaultWindow(kind, target, nanos(1000), nanos(5000));
  }

  private static MemberState state(String member, long index, long atMillis) {
    return new MemberState(member, nanos(atMillis), 1, false, index, index, -1, "");
  }

  private static UnexpectedExit end(String member, long atMillis) {
    return new UnexpectedExit(member, 1, nanos(atMillis));
  }

  @Test
  void aMemberWhoseDiskFailsStopsItself() {
    FaultWindow failing = fault("FAILING_DISK_ONE", "n2");

    assertThat(judge(List.of(end("n2", 2000)), failing).ruling()).isEqualTo(Ruling.OK);
    assertThat(judge(List.of(), failing).reason()).contains("n2 went on");
    assertThat(judge(List.of(end("n1", 2000)), failing).ruling()).isEqualTo(Ruling.VIOLATED);
    assertThat(judge(List.of(end("n2", 5001)), failing).ruling()).isEqualTo(Ruling.VIOLATED);
  }

  @Test
  void everyMemberWithAFailingDiskMustStop() {
    Verdict verdict = judge(List.of(end("n1", 2000)), fault("FAILING_DISK_ONE", "n1,n3"));

    assertThat(verdict.reason()).contains("n3 went on");
    assertThat(verdict.figure("members stopped by their disks")).isEqualTo(1);
  }

  @Test
  void aSlowDiskDoesNotRequireAnExit() {
    assertThat(judge(List.of(), fault("SLOW_DISK_ONE", "n2")).ruling())
        .isEqualTo(Ruling.NOT_APPLICABLE);
  }

  @Test
  void memberThatLagsTenSecondsIsAViolation() {
    assertThat(judge(List.of(), state("n1", 7, 0), state("n2", 7, 10_000)).ruling())
        .isEqualTo(Ruling.OK);
    assertThat(judge(List.of(), state("n1", 7, 0), state("n2", 6, 10_000)).reason())
        .contains("n2 still had not applied entry 7, 10 s after n1 had");
    // One millisecond less, and it says nothing.
    assertThat(judge(List.of(), state("n1", 7, 0), state("n2", 6, 9999)).ruling())
        .isEqualTo(Ruling.NOT_APPLICABLE);
  }

  @Test
  void timeCountsFromTheEndOfTheLastFault() {
    FaultWindow killed = fault("KILL_ONE", "n2");

    assertThat(judge(List.of(), killed, state("n1", 7, 0), state("n2", 6, 15_000)).ruling())
        .isEqualTo(Ruling.NOT_APPLICABLE);
    assertThat(judge(List.of(), killed, state("n1", 7, 0), state("n2", 6, 15_001)).ruling())
        .isEqualTo(Ruling.VIOLATED);
  }

  @Test
  void harnessStallsDoNotCountAsLateness() {
    Stall stall = new Stall(nanos(2000), nanos(3000));

    assertThat(judge(List.of(), stall, state("n1", 7, 0), state("n2", 6, 10_999)).ruling())
        .isEqualTo(Ruling.NOT_APPLICABLE);
    assertThat(judge(List.of(), stall, state("n1", 7, 0), state("n2", 6, 11_000)).ruling())
        .isEqualTo(Ruling.VIOLATED);
  }
}

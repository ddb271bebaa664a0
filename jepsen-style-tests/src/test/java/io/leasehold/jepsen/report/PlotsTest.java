package io.leasehold.jepsen.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.leasehold.jepsen.nemesis.FaultKind;
import io.leasehold.jepsen.report.Picture.Line;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the data behind plots and tables. */
@Tag("tools")
class PlotsTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void linesShowRatesAndQuantilesOfEachPieceOfTheRun() {
    List<Op> ops = new ArrayList<>();
    for (long millis : new long[] {1, 2, 3, 4, 100}) {
      ops.add(renewal(5 * SECOND, 5 * SECOND + millis * 1_000_000));
    }
    ops.add(renewal(20 * SECOND, 20 * SECOND));
    OperationPlots plots = new OperationPlots(new Trace(ops));
    assertThat(plots.latency()).hasSize(1);
    assertThat(plots.latency().get(0).lines().stream().map(PlotsTest::firstValue))
        .containsExactly(100.0, 4.0, 3.0);
    Line rate = plots.rates().get(0).lines().get(0);
    double pieceSeconds = 20.0 / rate.values().size();
    assertThat(rate.values().stream().mapToDouble(value -> value * pieceSeconds).sum())
        .isCloseTo(6, within(1e-9));
  }

  private static Double firstValue(Line line) {
    return line.values().stream().filter(value -> value != null).findFirst().orElseThrow();
  }

  private static Op renewal(long from, long to) {
    return Op.ok(1, "n1", new Request.Renew(7), new Answer.Renewed(4), 0, 0, from, to);
  }

  @Test
  void aLongUnresponsiveMemberIsNotShownAsLeader() {
    Trace trace =
        Trace.of(
            state(0, 2, true),
            state(500, 2, true),
            state(700, 2, false),
            state(900, 2, false),
            state(2000, 3, false),
            state(2100, 3, true));
    assertThat(
            Leaderships.ofEachMember(trace).stream()
                .map(bar -> bar.words() + " " + bar.from() + " " + bar.to()))
        .containsExactly(
            "n1 leads term 2 0.0 0.7",
            "n1 follows in term 2 0.7 0.9",
            "n1 follows in term 3 2.0 2.1",
            "n1 leads term 3 2.1 2.1");
    assertThat(Leaderships.ofLeaders(trace)).hasSize(2);
  }

  private static MemberState state(long millis, long term, boolean leader) {
    return new MemberState("n1", millis * 1_000_000, term, leader, 1, 1, 1, "");
  }

  @Test
  void samplingKeepsFailedOperationsAndViolationEvidence() {
    FakeRun run = new FakeRun(5, 60, 20_000).withEarlyEnd(77, 16_000);
    Proofs proofs = Proofs.of(run.verdicts());
    List<Op> ops = run.trace().ops();
    List<Op> failed = ops.stream().filter(op -> !op.isOk()).toList();
    assertThat(new Timeline(run.trace(), proofs).telling(ops, 50))
        .containsAll(failed)
        .containsAll(proofs.lines().stream().map(Op.class::cast).toList())
        .hasSizeBetween(failed.size() + 40, failed.size() + 60);
  }

  @Test
  void everyLeaseIsInOneBinOfItsLateness() {
    LeaseEndPlots ends = new LeaseEndPlots(new FakeRun(1, 30, 45_000).trace(), FakeRun.PARAMETERS);
    LeaseEndPlots.Spread all = ends.spreads().get("all leases");
    assertThat(ends.bins().stream().mapToLong(bin -> bin.quiet() + bin.broken()).sum())
        .isEqualTo(all.leases());
    assertThat(all.latest()).isBetween(1_000.0, 2_000.0);
    assertThat(ends.bins().get(ends.bins().size() - 1).lateness()).isEqualTo("≤ 2 s");
  }

  @Test
  void everyFaultOfTheNemesisHasAColour() {
    assertThat(FaultFamily.of("CLOCK_JUMP_ALL")).isEqualTo(FaultFamily.WRONG_TIME);
    assertThat(FaultFamily.of("SLOW_DISK_ONE")).isEqualTo(FaultFamily.DAMAGED);
    assertThat(FaultKind.values())
        .allSatisfy(
            kind -> assertThat(FaultFamily.of(kind.name())).isNotEqualTo(FaultFamily.OTHER));
  }

  @Test
  void numbersHaveTheUnitThatFits() {
    assertThat(ReadableNumbers.length(1_500_000_000)).isEqualTo("1.50 s");
    assertThat(ReadableNumbers.length(2_500)).isEqualTo("2.50 µs");
    assertThat(ReadableNumbers.millis(0.1)).isEqualTo("100 µs");
    assertThat(ReadableNumbers.millis(0)).isEqualTo("0 ms");
    assertThat(ReadableNumbers.number(1_234_567)).isEqualTo("1,234,567");
    assertThat(ReadableNumbers.time(12_345_678_900L)).isEqualTo("12.346 s");
    assertThat(ReadableNumbers.count(1, "lease")).isEqualTo("1 lease");
  }

  @Test
  void requestsAndResponsesAreDescribedAsText() {
    assertThat(Phrases.request(new Request.Grant(0, 5))).isEqualTo("grant ttl 5 s");
    assertThat(Phrases.outcome(renewal(0, 1))).isEqualTo("ok: ttl 4 s");
    assertThat(
            Phrases.request(
                new Request.Txn(
                    List.of(Request.Guard.created("k", Request.Relation.EQUAL, 3)),
                    List.of(new Request.Put("k", "v", 9, false)),
                    List.of())))
        .isEqualTo("txn guards [k, create, equal, number 3], then [put k, v, lease 9]");
    assertThat(Phrases.request(new Request.Put("k", "v".repeat(5000), 0, false)))
        .hasSizeLessThan(400);
  }
}

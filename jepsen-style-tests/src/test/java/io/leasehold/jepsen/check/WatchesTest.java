package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.deletes;
import static io.leasehold.jepsen.check.TraceBuilder.nanos;
import static io.leasehold.jepsen.check.TraceBuilder.puts;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry.FaultWindow;
import io.leasehold.jepsen.trace.Entry.Phase;
import io.leasehold.jepsen.trace.Entry.WatchAnswer;
import io.leasehold.jepsen.trace.Entry.WatchClosed;
import io.leasehold.jepsen.trace.Entry.WatchOpened;
import io.leasehold.jepsen.trace.Event;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Scale;
import io.leasehold.jepsen.trace.Sizes;
import io.leasehold.jepsen.trace.Trace;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 1, unit = TimeUnit.MINUTES)
class WatchesTest {
  private static final Event A2 = puts("a", "1", 2, 2, 1);
  private static final Event B2 = puts("b", "1", 2, 2, 1);
  private static final Event A3 = puts("a", "2", 2, 3, 2);
  private static final Event A4 = deletes("a", 4);

  private final Checker checker = new Watches();

  @Test
  void watchDeliversAllEventsFromItsStartRevision() {
    log().with(watch(2)).watched(5, 60, A2, B2).watched(5, 61, A3, A4).isFine(checker);
    log().with(watch(3)).watched(5, 60, A3).watched(5, 61, A4).isFine(checker);
    log().with(watch(90)).isFine(checker);
  }

  @Test
  void watchWithoutStartRevisionDeliversOnlyLaterEvents() {
    WatchOpened opened =
        new WatchOpened(5, "n2", RecordedKeyRange.all(), 0, 2, false, false, false, false, 0);
    log().with(opened).watched(5, 61, A3, A4).isFine(checker);
    log()
        .with(opened)
        .watched(5, 61, A2, B2)
        .isRefused(checker, "tells of revision 2, before its start");
  }

  @Test
  void missingEventIsAViolation() {
    log().with(watch(2)).watched(5, 60, A2, B2).watched(5, 61, A4).isRefused(checker, "leaves out");
  }

  @Test
  void noEventIsDeliveredTwice() {
    log()
        .with(watch(2))
        .watched(5, 60, A2, B2)
        .watched(5, 61, A3)
        .watched(5, 62, A3)
        .isRefused(checker, "again, or too late");
  }

  @Test
  void theOrderIsKept() {
    log().with(watch(2)).watched(5, 60, B2, A2).isRefused(checker, "where");
    log().with(watch(3)).watched(5, 60, A4).watched(5, 61, A3).isRefused(checker, "leaves out");
  }

  @Test
  void aRevisionComesInOneAnswer() {
    log()
        .with(watch(2))
        .watched(5, 60, A2)
        .watched(5, 61, B2)
        .isRefused(checker, "tells of revision 2 in parts");
  }

  @Test
  void eventThatDiffersFromTheLogIsAViolation() {
    log().with(watch(3)).watched(5, 60, puts("a", "wrong", 2, 3, 2)).isRefused(checker, "where");
    log().with(watch(3)).watched(5, 60, puts("a", "2", 3, 3, 1)).isRefused(checker, "where");
    log().with(watch(3)).watched(5, 60, deletes("a", 3)).isRefused(checker, "where");
  }

  @Test
  void onlyRequestedEventsAreDelivered() {
    WatchOpened ofB =
        new WatchOpened(5, "n2", RecordedKeyRange.one("b"), 2, 1, false, false, false, false, 0);
    log().with(ofB).watched(5, 60, B2).isFine(checker);
    log().with(ofB).watched(5, 60, A2, B2).isRefused(checker, "which it did not ask for");
    WatchOpened deletes =
        new WatchOpened(5, "n2", RecordedKeyRange.all(), 2, 1, false, true, false, false, 0);
    log().with(deletes).watched(5, 60, A4).isFine(checker);
    log().with(deletes).watched(5, 60, A3).isRefused(checker, "which it did not ask for");
    WatchOpened puts =
        new WatchOpened(5, "n2", RecordedKeyRange.one("a"), 2, 1, false, false, true, false, 0);
    log().with(puts).watched(5, 60, A2).watched(5, 61, A3).isFine(checker);
    log()
        .with(puts)
        .watched(5, 60, A2)
        .watched(5, 61, A3)
        .watched(5, 62, A4)
        .isRefused(checker, "which it did not ask for");
  }

  @Test
  void thePreviousValueIsIncludedIfRequested() {
    RecordedKeyValue before = A2.now();
    WatchOpened opened =
        new WatchOpened(5, "n2", RecordedKeyRange.one("a"), 3, 1, true, false, true, false, 0);
    log().with(opened).watched(5, 60, with(A3, before)).isFine(checker);
    log().with(opened).watched(5, 60, A3).isRefused(checker, "before");
    log()
        .with(opened)
        .watched(5, 60, with(A3, new RecordedKeyValue("a", "9", 2, 2, 1, 0)))
        .isRefused(checker, "before");
    log().with(watch(3)).watched(5, 60, with(A3, before)).isRefused(checker, "before");
    // What was compacted cannot be shown any more.
    log()
        .ok(new Request.Compact(3), new Answer.Compacted(), 4, 55, 56)
        .with(opened)
        .watched(5, 60, A3)
        .isFine(checker);
  }

  @Test
  void progressImpliesThatAllEventsWereDelivered() {
    log()
        .with(watch(2))
        .watched(5, 60, A2, B2)
        .with(new WatchAnswer(5, 2, List.of(), 61))
        .watched(5, 62, A3)
        .isFine(checker);
    log()
        .with(watch(2))
        .watched(5, 60, A2, B2)
        .with(new WatchAnswer(5, 3, List.of(), 61))
        .isRefused(checker, "says that all was told up to 3, without 3");
  }

  @Test
  void headersDoNotGoBack() {
    log()
        .with(watch(2))
        .with(new WatchAnswer(5, 4, List.of(A2, B2), 60))
        .with(new WatchAnswer(5, 3, List.of(A3), 61))
        .isRefused(checker, "goes back from header revision 4");
    log()
        .with(watch(2))
        .with(new WatchAnswer(5, 1, List.of(A2, B2), 60))
        .isRefused(checker, "its header has not reached");
  }

  @Test
  void healthyWatchMustDeliverInTime() {
    TraceBuilder trace = log().with(watch(2)).watched(5, 60, A2, B2);
    trace.isFine(checker);
    log()
        .with(watch(2))
        .watched(5, 60, A2, B2)
        .with(new Phase(Phase.FINAL, nanos(20_000)))
        .isRefused(checker, "watch 5 on n2 never told of revision 3");
  }

  @Test
  void aNewWatchNeedNotHaveDeliveredYet() {
    assertThat(lastingUntil(2000, 6999).judgedBy(checker).ruling()).isEqualTo(Ruling.OK);
    lastingUntil(2000, 7000).isRefused(checker, "never told of revision 2");
  }

  @Test
  void watchMayBeLateDuringRecoveryFromAFault() {
    FaultWindow fault = new FaultWindow("kill all", "n2", nanos(1000), nanos(2000));

    assertThat(lastingUntil(3000, 11_999).with(fault).judgedBy(checker).ruling())
        .isEqualTo(Ruling.OK);
    lastingUntil(3000, 12_000).with(fault).isRefused(checker, "never told of revision 2");
  }

  @Test
  void onlyAWatchOnARemovedMemberMayFallSilent() {
    lastingUntil(2000, 7000).with(new Phase(Phase.without("n2"), nanos(7000))).isFine(checker);
    lastingUntil(2000, 7000)
        .with(new Phase(Phase.without("n3"), nanos(7000)))
        .isRefused(checker, "never told of revision 2");
  }

  /** A watch from the first revision that receives nothing. */
  private static TraceBuilder lastingUntil(long openedMillis, long closedMillis) {
    return log().with(watch(2, openedMillis)).with(new WatchClosed(5, 0, "", nanos(closedMillis)));
  }

  @Test
  void aWatchOnABrokenClusterMayBeLate() {
    log()
        .with(watch(2))
        .fault("partition", "n2", 40, 19_000)
        .with(new Phase(Phase.FINAL, nanos(20_000)))
        .isFine(checker);
    log()
        .with(watch(2))
        .with(new WatchClosed(5, 0, "UNAVAILABLE", nanos(70)))
        .with(new Phase(Phase.FINAL, nanos(20_000)))
        .isFine(checker);
  }

  @Test
  void watchMayBeCancelledOnlyIfItsStartIsCompacted() {
    TraceBuilder compacted =
        log()
            .ok(new Request.Compact(4), new Answer.Compacted(), 4, 55, 56)
            .with(watch(2))
            .with(new WatchClosed(5, 4, "compacted", nanos(70)));
    compacted.isFine(checker);
    log()
        .ok(new Request.Compact(4), new Answer.Compacted(), 4, 55, 56)
        .with(watch(4))
        .with(new WatchClosed(5, 4, "compacted", nanos(70)))
        .isRefused(checker, "though it needed nothing before 4");
    log()
        .with(watch(2))
        .with(new WatchClosed(5, 4, "compacted", nanos(70)))
        .isRefused(checker, "which nobody asked for");
  }

  @Test
  void incompleteLogIsInconclusive() {
    new TraceBuilder()
        .with(watch(2))
        .watched(5, 60, A2, B2)
        .isInconclusive(checker, "no canonical watch");
  }

  @Test
  void notApplicableWithoutWatches() {
    new TraceBuilder().doesNotApply(checker);
  }

  @Test
  void aCorrectTracePasses() {
    for (int seed = 0; seed < 100; seed++) {
      Trace trace = new Trace(LegalRun.of(seed, 100));
      Verdict verdict = checker.check(Evidence.of(trace), RunParameters.defaults());
      assertThat(verdict.ruling()).as("seed %s: %s", seed, verdict).isEqualTo(Ruling.OK);
    }
  }

  private static Event with(Event event, RecordedKeyValue before) {
    return new Event(event.type(), event.now(), before);
  }

  private static WatchOpened watch(long start) {
    return watch(start, 50);
  }

  private static WatchOpened watch(long start, long openedMillis) {
    return new WatchOpened(
        5, "n2", RecordedKeyRange.all(), start, 1, false, false, false, false, nanos(openedMillis));
  }

  private static TraceBuilder log() {
    return new TraceBuilder()
        .on("n1")
        .canonical(1)
        .watched(1, 51, A2, B2)
        .watched(1, 52, A3)
        .watched(1, 53, A4)
        .on("n2");
  }

  @Test
  void membersWithLargeValuesCompactByThemselvesButCancelNoWatchWithoutNeed() {
    Sizes sizes = Scale.LARGE.sizes(1);
    WatchClosed closed = new WatchClosed(5, 4, "compacted", nanos(70));
    log().with(sizes).with(watch(2)).with(closed).isFine(checker);
    log()
        .with(sizes)
        .with(watch(4))
        .with(closed)
        .isRefused(checker, "though it needed nothing before 4");
  }
}

package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.deletes;
import static io.leasehold.jepsen.check.TraceBuilder.leaseOf;
import static io.leasehold.jepsen.check.TraceBuilder.puts;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.Phase;
import io.leasehold.jepsen.trace.Entry.WatchAnswer;
import io.leasehold.jepsen.trace.Event;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Op.Result;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 2, unit = TimeUnit.MINUTES)
class StrictSerializabilityTest {
  private static final int SEEDS = 60;
  private static final int REQUESTS = 120;
  private static final RecordedKeyValue A1 = new RecordedKeyValue("a", "1", 2, 2, 1, 0);
  private static final RecordedKeyValue A2 = new RecordedKeyValue("a", "2", 2, 3, 2, 0);

  private final Checker checker = new StrictSerializability();

  @Test
  void writeIsVisibleToAllLaterReads() {
    twoWrites().read("a", 3, 60, 70, A2).read("b", 3, 60, 70).isFine(checker);
  }

  @Test
  void aReadThatOverlapsAWriteMayShowEither() {
    twoWrites().read("a", 2, 35, 45, A1).isFine(checker);
    twoWrites().read("a", 3, 35, 45, A2).isFine(checker);
  }

  @Test
  void aRestoredTraceBeginsWithTheKeysOfItsFirstRead() {
    restored().read("a", 900, 20, 30, A1).isFine(checker);
    restored().read("a", 900, 20, 30).isRefused(checker, "at revision 900 the answer is");
  }

  @Test
  void onlyTheKeysOfUnrecordedClientsChangeWithoutARequest() {
    restored()
        .watched(1, 25, TraceBuilder.puts("unrecorded/b", "1", 901, 901, 1))
        .read("a", 901, 30, 40, A1)
        .isFine(checker);
    restored()
        .watched(1, 25, TraceBuilder.puts("b", "1", 901, 901, 1))
        .isRefused(checker, "to a value that nobody wrote");
  }

  private static TraceBuilder restored() {
    RecordedKeyRange all = RecordedKeyRange.all();
    return new TraceBuilder()
        .ok(Request.Range.of(all), new Answer.Ranged(List.of(A1), 1, false), 900, 0, 10)
        .with(new Phase(Phase.INHERITED, TraceBuilder.nanos(11)))
        .with(new Entry.WatchOpened(1, "n1", all, 901, 900, false, false, false, true, 0));
  }

  @Test
  void equalTimestampsCountAsOverlap() {
    twoWrites().read("a", 2, 50, 60, A1).isFine(checker);
  }

  @Test
  void aStaleReadIsAViolation() {
    twoWrites()
        .read("a", 2, 51, 60, A1)
        .isRefused(checker, "a read was answered at revision 2, though 3 had been seen");
  }

  @Test
  void aSerializableReadMayBeStaleButNotWrong() {
    Request stale =
        new Request.Range(RecordedKeyRange.one("a"), 0, true, 0, false, Request.Order.KEY);
    twoWrites().ok(stale, new Answer.Ranged(List.of(A1), 1, false), 2, 500, 510).isFine(checker);
    twoWrites()
        .ok(stale, new Answer.Ranged(List.of(A2), 1, false), 2, 500, 510)
        .isRefused(checker, "at revision 2 the answer is");
  }

  @Test
  void traceIsReadAsItWas() {
    Request old =
        new Request.Range(RecordedKeyRange.one("a"), 2, false, 0, false, Request.Order.KEY);
    twoWrites().ok(old, new Answer.Ranged(List.of(A1), 1, false), 3, 500, 510).isFine(checker);
    twoWrites()
        .ok(old, new Answer.Ranged(List.of(A2), 1, false), 3, 500, 510)
        .isRefused(checker, "at revision 2 the answer is");
  }

  @Test
  void writeBelowAnObservedRevisionIsAViolation() {
    new TraceBuilder()
        .put("a", "1", 0, 3, 20, 30)
        .put("a", "2", 0, 2, 40, 50)
        .canonical(1)
        .watched(1, 60, puts("a", "2", 2, 2, 1), puts("a", "1", 2, 3, 2))
        .isRefused(checker, "a write took revision 2, though 3 had been seen");
  }

  @Test
  void aLostWriteIsRejectedWhicheverRequestTookItsRevision() {
    new TraceBuilder()
        .put("a", "1", 0, 2, 20, 30)
        .put("b", "x", 0, 2, 40, 50)
        .canonical(1)
        .watched(1, 60, puts("b", "x", 2, 2, 1))
        .isRefused(checker, "revision 2 was answered to two writes");
  }

  @Test
  void aWriteOfUnknownOutcomeMayHappenOnceOrNever() {
    unknownWrite().isFine(checker);
    unknownWrite().watched(1, 60, puts("b", "x", 4, 4, 1)).isFine(checker);
    unknownWrite()
        .watched(1, 60, puts("b", "x", 4, 4, 1))
        .watched(1, 61, puts("b", "x", 4, 5, 2))
        .isRefused(checker, "which happened once already");
  }

  @Test
  void aWriteOfUnknownOutcomeDoesNotHappenBeforeItWasSent() {
    new TraceBuilder()
        .put("a", "1", 0, 3, 20, 30)
        .unknown(new Request.Put("b", "x", 0, false), 40, 50)
        .canonical(1)
        .watched(1, 60, puts("b", "x", 2, 2, 1))
        .watched(1, 61, puts("a", "1", 3, 3, 1))
        .isRefused(checker, "a write took revision 2, though 3 had been seen");
  }

  @Test
  void aWriteThatWasRefusedDoesNotHappen() {
    twoWrites()
        .failed(new Request.Put("b", "x", 0, false), "UNAVAILABLE: no leader", 60, 70)
        .watched(1, 80, puts("b", "x", 4, 4, 1))
        .isRefused(checker, "though that was refused");
  }

  @Test
  void writeMustCreateANewRevision() {
    new TraceBuilder()
        .put("a", "1", 0, 1, 20, 30)
        .canonical(1)
        .watched(1, 30)
        .isRefused(checker, "a write took revision 1");
  }

  @Test
  void aDeleteIsTracedToARequestThatWasSentBefore() {
    twoWrites()
        .unknown(Request.Delete.of("a"), 52, 53)
        .put("b", "x", 0, 5, 54, 60)
        .unknown(Request.Delete.of("a"), 61, 70)
        .watched(1, 60, deletes("a", 4))
        .watched(1, 60, puts("b", "x", 5, 5, 1))
        .isFine(checker);
    twoWrites()
        .put("b", "x", 0, 5, 54, 60)
        .unknown(Request.Delete.of("a"), 61, 70)
        .watched(1, 60, deletes("a", 4))
        .watched(1, 60, puts("b", "x", 5, 5, 1))
        .isRefused(checker, "deletes [a], which nobody asked for");
  }

  @Test
  void anAcknowledgedWriteDoesNotHappenAgain() {
    twoWrites()
        .watched(1, 80, puts("a", "1", 2, 4, 3))
        .isRefused(checker, "though that was acknowledged at revision 2");
  }

  @Test
  void aValueNeverWrittenIsRejected() {
    twoWrites()
        .watched(1, 80, puts("a", "9", 2, 4, 3))
        .isRefused(checker, "to a value that nobody wrote");
    twoWrites().watched(1, 80, deletes("a", 4)).isRefused(checker, "which nobody asked for");
  }

  @Test
  void releaseOfAMissingKeyCreatesNoRevision() {
    new TraceBuilder()
        .put("a", "1", 0, 2, 5, 8)
        .with(FencingTest.acquired("l", 1, "l/1", 3, 3, 20))
        .ok(new Request.Release("m", "m/9", 1), new Answer.Released(), 3, 30, 40)
        .canonical(1)
        .watched(1, 60, puts("a", "1", 2, 2, 1))
        .watched(1, 61, puts("l/1", "", 3, 3, 1, 1))
        .isFine(checker);
  }

  @Test
  void lockServiceCallsExplainTheirWatchEvents() {
    new TraceBuilder()
        .with(FencingTest.acquired("l", 1, "l/1", 2, 2, 10))
        .ok(new Request.Release("l", "l/1", 2), new Answer.Released(), 3, 20, 25)
        .unknown(new Request.Acquire("l", 2), 26, 40)
        .put("a", "1", 0, 6, 50, 60)
        .canonical(1)
        .watched(1, 12, puts("l/1", "", 2, 2, 1, 1))
        .watched(1, 22, deletes("l/1", 3))
        .watched(1, 30, puts("l/2", "", 4, 4, 1, 2))
        .watched(1, 41, deletes("l/2", 5))
        .watched(1, 60, puts("a", "1", 6, 6, 1))
        .isFine(checker);
    twoWrites()
        .ok(new Request.Release("l", "l/1", 2), new Answer.Released(), 4, 60, 70)
        .watched(1, 80, deletes("a", 4))
        .isRefused(checker, "which nobody asked for");
  }

  @Test
  void conflictingEventsFromMembersAreRejected() {
    twoWrites()
        .on("n2")
        .canonical(2)
        .watched(2, 60, puts("a", "1", 2, 2, 1))
        .watched(2, 60, puts("a", "other", 2, 3, 2))
        .isRefused(checker, "two watches tell different things about revision 3");
  }

  @Test
  void aMemberThatLeavesARevisionOutIsAViolation() {
    twoWrites()
        .on("n2")
        .canonical(2)
        .watched(2, 60, puts("a", "2", 2, 3, 2))
        .isRefused(checker, "the canonical watch on n2 tells of revision 3 where 2 was next");
  }

  @Test
  void transactionBranchMustMatchItsComparisons() {
    Request txn =
        new Request.Txn(
            List.of(Request.Guard.value("a", Request.Relation.EQUAL, "2")),
            List.of(new Request.Put("a", "3", 0, false)),
            List.of(Request.Range.of("a")));
    twoWrites()
        .ok(txn, new Answer.Decided(true, List.of(new Answer.Written(null))), 4, 60, 70)
        .watched(1, 80, puts("a", "3", 2, 4, 3))
        .isFine(checker);
    twoWrites()
        .ok(
            txn,
            new Answer.Decided(false, List.of(new Answer.Ranged(List.of(A2), 1, false))),
            3,
            60,
            70)
        .isRefused(checker, "at revision 3 the answer is");
  }

  @Test
  void versionsAndRevisionsAreCounted() {
    new TraceBuilder()
        .put("a", "1", 0, 2, 20, 30)
        .put("a", "2", 0, 3, 40, 50)
        .canonical(1)
        .watched(1, 30, puts("a", "1", 2, 2, 1))
        .watched(1, 50, puts("a", "2", 2, 3, 1))
        .isRefused(checker, "where this request makes");
  }

  @Test
  void incompleteLogIsInconclusive() {
    new TraceBuilder().put("a", "1", 0, 2, 20, 30).isInconclusive(checker, "no canonical watch");
    new TraceBuilder()
        .put("a", "1", 0, 2, 20, 30)
        .put("a", "2", 0, 3, 40, 50)
        .canonical(1)
        .watched(1, 30, puts("a", "1", 2, 2, 1))
        .isInconclusive(checker, "ends at revision 2, but 3 was answered");
  }

  @Test
  void notApplicableWithoutKeyRequests() {
    leaseOf(4).doesNotApply(checker);
  }

  @Test
  void aCorrectTracePasses() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Verdict verdict = judge(LegalRun.of(seed, REQUESTS));
      assertThat(verdict.ruling()).as("seed %s: %s", seed, verdict).isEqualTo(Ruling.OK);
      assertThat(verdict.figure("answers replayed")).isGreaterThan(REQUESTS / 2.0);
    }
  }

  @Test
  void everyMutationOfALegalTraceIsRefuted() {
    for (Mutation mutation : Mutation.values()) {
      int made = 0;
      for (int seed = 0; seed < SEEDS; seed++) {
        List<Entry> entries = LegalRun.of(seed, REQUESTS);
        if (mutation.make(entries, new Random(seed))) {
          made++;
          Verdict verdict = judge(entries);
          assertThat(verdict.ruling())
              .as("seed %s, %s: %s", seed, mutation, verdict)
              .isEqualTo(Ruling.VIOLATED);
        }
      }
      assertThat(made).as(mutation.toString()).isGreaterThan(SEEDS / 2);
    }
  }

  private Verdict judge(List<Entry> entries) {
    return checker.check(Evidence.of(new Trace(entries)), RunParameters.defaults());
  }

  /** One thing that a correct cluster never does. */
  private enum Mutation {
    A_READ_SHOWS_ANOTHER_VALUE {
      @Override
      @Nullable Entry replace(Op op) {
        return op.answer() instanceof Answer.Ranged ranged && !ranged.found().isEmpty()
            ? op.withAnswer(new Answer.Ranged(List.of(wrong(ranged.found().get(0))), 1, false))
            : null;
      }
    },
    A_READ_SHOWS_NOTHING {
      @Override
      @Nullable Entry replace(Op op) {
        return op.answer() instanceof Answer.Ranged ranged && ranged.count() > 0
            ? op.withAnswer(new Answer.Ranged(List.of(), 0, false))
            : null;
      }
    },
    AN_ACKNOWLEDGED_WRITE_WAS_REFUSED {
      @Override
      @Nullable Entry replace(Op op) {
        return op.answer() instanceof Answer.Written
            ? op.with().result(Result.FAIL).answer(null).revision(0).term(0).error("no").build()
            : null;
      }
    },
    A_TRANSACTION_SAYS_THE_OTHER_BRANCH {
      @Override
      @Nullable Entry replace(Op op) {
        return op.answer() instanceof Answer.Decided decided
            ? op.withAnswer(new Answer.Decided(!decided.succeeded(), decided.parts()))
            : null;
      }
    },
    A_DELETE_SAYS_ANOTHER_COUNT {
      @Override
      @Nullable Entry replace(Op op) {
        return op.answer() instanceof Answer.Deleted deleted && deleted.count() > 0
            ? op.withAnswer(new Answer.Deleted(deleted.count() + 1, deleted.previous()))
            : null;
      }
    },
    A_REQUEST_COMES_LONG_AFTER_ITS_EFFECT {
      @Override
      @Nullable Entry replace(Op op) {
        long later = op.returnedNanos() + 400;
        // Something changed in between, and a client observed it.
        return op.isOk() && op.request() instanceof Request.OnKeys && op.invokedNanos() < 1500
            ? op.with().invokedNanos(later).returnedNanos(later + 1).build()
            : null;
      }
    },
    A_MEMBER_TELLS_ANOTHER_VALUE {
      @Override
      @Nullable Entry replace(WatchAnswer answer) {
        var first = answer.events().get(0);
        return answer.stream() == 2
            ? new WatchAnswer(
                2,
                answer.revision(),
                List.of(new Event(first.type(), wrong(first.now()), null)),
                answer.atNanos())
            : null;
      }
    };

    @Nullable Entry replace(Op op) {
      return null;
    }

    @Nullable Entry replace(WatchAnswer answer) {
      return null;
    }

    /** Injects the error at one of the eligible positions, if there is one. */
    boolean make(List<Entry> entries, Random random) {
      List<Integer> places = new ArrayList<>();
      for (int i = 0; i < entries.size(); i++) {
        if (replacement(entries.get(i)) != null) {
          places.add(i);
        }
      }
      if (places.isEmpty()) {
        return false;
      }
      int place = places.get(random.nextInt(places.size()));
      Entry replacement = replacement(entries.get(place));
      if (replacement != null) {
        entries.set(place, replacement);
      }
      return true;
    }

    private @Nullable Entry replacement(Entry entry) {
      return entry instanceof Op op
          ? replace(op)
          : entry instanceof WatchAnswer answer ? replace(answer) : null;
    }

    private static RecordedKeyValue wrong(RecordedKeyValue right) {
      return new RecordedKeyValue(
          right.key(),
          right.value() + "?",
          right.createRevision(),
          right.modRevision(),
          right.version(),
          right.leaseId());
    }
  }

  private static TraceBuilder unknownWrite() {
    return twoWrites().unknown(new Request.Put("b", "x", 0, false), 52, 55);
  }

  private static TraceBuilder twoWrites() {
    return new TraceBuilder()
        .put("a", "1", 0, 2, 20, 30)
        .put("a", "2", 0, 3, 40, 50)
        .canonical(1)
        .watched(1, 50, puts("a", "1", 2, 2, 1))
        .watched(1, 51, puts("a", "2", 2, 3, 2));
  }
}

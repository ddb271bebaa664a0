package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.deletes;
import static io.leasehold.jepsen.check.TraceBuilder.leaseOf;
import static io.leasehold.jepsen.check.TraceBuilder.puts;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

class AtomicEndsTest {
  private final Checker checker = new AtomicEnds();

  @Test
  void deletingAllKeysAtOneRevisionPasses() {
    Verdict verdict =
        twoKeysOfOne().watched(1, 4000, deletes("a", 4), deletes("b", 4)).judgedBy(checker);
    assertThat(verdict.ruling()).isEqualTo(Ruling.OK);
    assertThat(verdict.figure("keys that went with leases")).isEqualTo(2);
  }

  @Test
  void deletingKeysAtTwoRevisionsIsAViolation() {
    twoKeysOfOne()
        .watched(1, 4000, deletes("a", 4))
        .watched(1, 4001, deletes("b", 5))
        .isRefused(checker, "deletes [a] but to lease 1 were attached [a, b]");
  }

  @Test
  void leavingAnAttachedKeyIsAViolation() {
    twoKeysOfOne().watched(1, 4000, deletes("b", 4)).isRefused(checker, "deletes [b] but");
  }

  @Test
  void deletingAKeyOfAnotherLeaseIsAViolation() {
    twoKeysOfOne()
        .put("c", "vc", 2, 4, 60, 70)
        .watched(1, 70, puts("c", "vc", 4, 4, 1, 2))
        .watched(1, 4000, deletes("a", 5), deletes("b", 5), deletes("c", 5))
        .isRefused(checker, "of the leases [1, 2] together");
  }

  @Test
  void deletingAKeyWithoutLeaseIsAViolation() {
    twoKeysOfOne()
        .put("c", "vc", 0, 4, 60, 70)
        .watched(1, 70, puts("c", "vc", 4, 4, 1))
        .watched(1, 4000, deletes("a", 5), deletes("b", 5), deletes("c", 5))
        .isRefused(checker, "deletes [a, b, c]");
  }

  @Test
  void aKeyThatWasPutAgainWithoutLeaseStays() {
    twoKeysOfOne()
        .put("b", "again", 0, 4, 60, 70)
        .watched(1, 70, puts("b", "again", 3, 4, 2))
        .watched(1, 4000, deletes("a", 5))
        .isFine(checker);
    twoKeysOfOne()
        .put("b", "again", 0, 4, 60, 70)
        .watched(1, 70, puts("b", "again", 3, 4, 2))
        .watched(1, 4000, deletes("a", 5), deletes("b", 5))
        .isRefused(checker, "deletes [a, b]");
  }

  @Test
  void reattachedKeyIsDeletedWithItsNewLease() {
    twoKeysOfOne()
        .put("b", "again", 2, 4, 60, 70)
        .watched(1, 70, puts("b", "again", 3, 4, 2, 2))
        .watched(1, 4000, deletes("a", 5))
        .watched(1, 5000, deletes("b", 6))
        .isFine(checker);
  }

  @Test
  void explicitDeleteIsNotCountedAsALeaseEnd() {
    twoKeysOfOne()
        .deleted("a", 4, 60, 70)
        .watched(1, 70, deletes("a", 4))
        .watched(1, 4000, deletes("b", 5))
        .isFine(checker);
  }

  @Test
  void deleteOfUnknownOutcomeIsNotCountedAsALeaseEnd() {
    leaseOf(4)
        .put("a", "va", 1, 2, 20, 30)
        .unknown(Request.Delete.of("a"), 40, 50)
        .put("a", "later", 1, 4, 60, 70)
        .canonical(1)
        .watched(1, 30, puts("a", "va", 2, 2, 1, 1))
        .watched(1, 55, deletes("a", 3))
        .watched(1, 70, puts("a", "later", 4, 4, 1, 1))
        .doesNotApply(checker);
  }

  @Test
  void attachingAKeyToAnEndedLeaseIsAViolation() {
    twoKeysOfOne()
        .watched(1, 4000, deletes("a", 4), deletes("b", 4))
        .put("a", "again", 1, 5, 5000, 5010)
        .watched(1, 5000, puts("a", "again", 5, 5, 1, 1))
        .isRefused(checker, "a is attached at revision 5 to lease 1, which ended at 4");
  }

  @Test
  void readingAKeyAfterItsLeaseEndedIsAViolation() {
    TraceBuilder trace =
        ended().read("a", 3, 3990, 4000, new RecordedKeyValue("a", "va", 2, 2, 1, 1));
    trace.isFine(checker);
    ended()
        .read("a", 4, 3990, 4000, new RecordedKeyValue("a", "va", 2, 2, 1, 1))
        .isRefused(checker, "a is read at revision 4, after its lease 1 ended at 4");
  }

  @Test
  void readOfAPastRevisionMayShowKeysOfAnEndedLease() {
    ended()
        .ok(
            new Request.Range(RecordedKeyRange.one("a"), 3, false, 0, false, Request.Order.KEY),
            new Answer.Ranged(List.of(new RecordedKeyValue("a", "va", 2, 2, 1, 1)), 1, false),
            9,
            5000,
            5010)
        .isFine(checker);
  }

  @Test
  void revokeMustAnswerWithTheRevisionOfItsDeletes() {
    assertThat(revokeAnswering(4).judgedBy(new RevokeRevisions()).ruling()).isEqualTo(Ruling.OK);
    revokeAnswering(5).isRefused(new RevokeRevisions(), "revision 5, but deletes its keys at 4");
  }

  private static TraceBuilder revokeAnswering(long revision) {
    return twoKeysOfOne()
        .ok(new Request.Revoke(1), new Answer.Revoked(), revision, 60, 70)
        .put("c", "vc", 0, 5, 60, 70)
        .watched(1, 70, deletes("a", 4), deletes("b", 4))
        .watched(1, 71, puts("c", "vc", 5, 5, 1));
  }

  @Test
  void revokeMustDeleteKeysBeforeItIsAcknowledged() {
    twoKeysOfOne()
        .ok(new Request.Revoke(1), new Answer.Revoked(), 4, 60, 70)
        .watched(1, 70, deletes("a", 4), deletes("b", 4))
        .isFine(checker);
    twoKeysOfOne()
        .ok(new Request.Revoke(1), new Answer.Revoked(), 4, 60, 70)
        .put("c", "vc", 0, 4, 60, 70)
        .watched(1, 70, puts("c", "vc", 4, 4, 1))
        .watched(1, 71, deletes("a", 5), deletes("b", 5))
        .isRefused(checker, "lease 1 was revoked by revision 4, and keeps [a, b]");
  }

  @Test
  void keyThatOutlivesItsLeaseIsAViolation() {
    twoKeysOfOne()
        .gone(1, 5000, 5010)
        .put("marker", "end", 0, 4, 5011, 5020)
        .watched(1, 5020, puts("marker", "end", 4, 4, 1))
        .isRefused(checker, "lease 1 is gone, and leaves [a, b] behind");
  }

  @Test
  void keyOfALeaseSeenGoneAfterTheLastWriteMustNotBeRead() {
    RecordedKeyValue key = new RecordedKeyValue("a", "va", 2, 2, 1, 1);
    twoKeysOfOne()
        .gone(1, 5000, 5010)
        .read("a", 3, 5011, 5020, key)
        .isRefused(checker, "a is read after its lease 1 was seen gone");
    twoKeysOfOne().gone(1, 5000, 5010).read("a", 3, 5010, 5020, key).doesNotApply(checker);
  }

  @Test
  void serializableReadMayShowKeysOfALeaseSeenGone() {
    Request read =
        new Request.Range(RecordedKeyRange.one("a"), 0, true, 0, false, Request.Order.KEY);
    Answer stale =
        new Answer.Ranged(List.of(new RecordedKeyValue("a", "va", 2, 2, 1, 1)), 1, false);
    ended().ok(read, stale, 3, 5000, 5010).isFine(checker);
    twoKeysOfOne().gone(1, 4000, 4010).ok(read, stale, 3, 5000, 5010).doesNotApply(checker);
  }

  @Test
  void logWithoutItsBeginningIsInconclusive() {
    leaseOf(4)
        .canonical(1)
        .watched(1, 70, deletes("a", 9))
        .isInconclusive(checker, "nothing from revision 2 to 8");
  }

  @Test
  void notApplicableWithoutALog() {
    leaseOf(4).doesNotApply(checker);
  }

  private static TraceBuilder ended() {
    return twoKeysOfOne().watched(1, 4000, deletes("a", 4), deletes("b", 4));
  }

  private static TraceBuilder twoKeysOfOne() {
    return leaseOf(4)
        .granted(2, 4, 0, 10)
        .put("a", "va", 1, 2, 20, 30)
        .put("b", "vb", 1, 3, 40, 50)
        .canonical(1)
        .watched(1, 30, puts("a", "va", 2, 2, 1, 1))
        .watched(1, 50, puts("b", "vb", 3, 3, 1, 1));
  }
}

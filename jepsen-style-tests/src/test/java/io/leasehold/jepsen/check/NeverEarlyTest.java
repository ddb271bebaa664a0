package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.deletes;
import static io.leasehold.jepsen.check.TraceBuilder.leaseOf;
import static io.leasehold.jepsen.check.TraceBuilder.puts;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

class NeverEarlyTest {
  private final Checker checker = new NeverEarly();

  @Test
  void aLeaseMayEndWhenItsTtlIsOver() {
    new TraceBuilder().granted(1, 4, 100, 110).gone(1, 4095, 4100).isFine(checker);
  }

  @Test
  void aLeaseMayNotEndAMillisecondEarlier() {
    Verdict verdict =
        new TraceBuilder()
            .granted(1, 4, 100, 110)
            .gone(1, 4090, 4099)
            .isRefused(checker, "lease 1 was gone 1.0 ms before its TTL of 4 s was over");
    assertThat(verdict.figure("narrowest margin, ms")).isEqualTo(-1);
    assertThat(verdict.figure(Verdict.FIRST_VIOLATION)).isEqualTo(4.099);
  }

  @Test
  void theTtlCountsFromWhenTheRenewalWasSent() {
    TraceBuilder renewed = leaseOf(4).renewed(1, 4, 2000, 3000);
    renewed.gone(1, 5990, 6000).isFine(checker);
    leaseOf(4).renewed(1, 4, 2000, 3000).gone(1, 5980, 5999).isRefused(checker, "1.0 ms");
  }

  @Test
  void grantedTtlCountsNotTheRequestedOne() {
    new TraceBuilder()
        .ok(new Request.Grant(0, 1), new Answer.Granted(1, 2), 1, 0, 10)
        .gone(1, 1500, 1501)
        .isRefused(checker, "TTL of 2 s");
  }

  @Test
  void earlierGrantWithALaterDeadlineStillCounts() {
    new TraceBuilder()
        .granted(1, 9, 0, 1)
        .renewed(1, 4, 1000, 1001)
        .gone(1, 6000, 6001)
        .isRefused(checker, "TTL of 9 s");
  }

  @Test
  void renewalOfUnknownOutcomeDoesNotExtendTheDeadline() {
    leaseOf(4).renewalUnknown(1, 2000, 3000).gone(1, 4000, 4001).isFine(checker);
  }

  @Test
  void rejectedRenewalDoesNotExtendTheDeadline() {
    leaseOf(4).notFound(new Request.Renew(1), 4001, 4002).isFine(checker);
  }

  @Test
  void aRevokedLeaseMayEndAtOnce() {
    leaseOf(4).revoked(1, 20, 30).gone(1, 30, 40).isFine(checker);
  }

  @Test
  void aLeaseMayEndWhileARevokeIsUnderWay() {
    leaseOf(4).unknown(new Request.Revoke(1), 20, 9000).gone(1, 25, 30).isFine(checker);
  }

  @Test
  void aLeaseMayNotEndBeforeTheRevokeWasSent() {
    leaseOf(4).gone(1, 20, 30).revoked(1, 31, 40).isRefused(checker, "lease 1");
  }

  @Test
  void failedRevokeDoesNotExcuseAnEarlyEnd() {
    leaseOf(4)
        .failed(new Request.Revoke(1), "UNAVAILABLE: no leader", 20, 25)
        .gone(1, 30, 40)
        .isRefused(checker, "lease 1");
  }

  @Test
  void everyKindOfNotFoundResponseProvesTheLeaseEnded() {
    granted().renewed(1, 0, 50, 60).isRefused(checker, "lease 1");
    granted().notFound(new Request.Renew(1), 50, 60).isRefused(checker, "lease 1");
    granted().notFound(new Request.Revoke(1), 50, 60).isRefused(checker, "lease 1");
    granted().notFound(new Request.Put("k", "v", 1, false), 50, 60).isRefused(checker, "lease 1");
    granted().listed(50, 60, 2L).isRefused(checker, "lease 1");
    granted()
        .notFound(Request.Txn.of(List.of(new Request.Put("k", "v", 1, false))), 50, 60)
        .isRefused(checker, "lease 1");
  }

  @Test
  void theDeletionOfItsKeysProvesTheEnd() {
    granted()
        .put("k", "v", 1, 2, 20, 30)
        .canonical(1)
        .watched(1, 30, puts("k", "v", 2, 2, 1, 1))
        .watched(1, 500, deletes("k", 3))
        .isRefused(checker, "lease 1 was gone 3500.0 ms before");
  }

  @Test
  void inconclusiveEvidenceDoesNotProveALeaseEnded() {
    granted().listed(5, 60, 2L).isFine(checker);
    granted().unknown(new Request.Renew(1), 50, 60).isFine(checker);
    granted().left(1, 0, 4, 50, 60).isFine(checker);
    granted().left(1, -1, 4, 50, 60).isFine(checker);
    granted()
        .ok(new Request.ListLeases(false), new Answer.Leases(List.of()), 1, 50, 60)
        .isFine(checker);
    granted()
        .notFound(
            new Request.Txn(
                List.of(),
                List.of(new Request.Put("k", "v", 1, false)),
                List.of(new Request.Put("k", "w", 2, false))),
            50,
            60)
        .isFine(checker);
  }

  @Test
  void absenceBeforeTheGrantIsAcknowledgedIsNotALeaseEnd() {
    new TraceBuilder().gone(1, 0, 8).granted(1, 4, 5, 10).gone(1, 9, 20).isFine(checker);
  }

  @Test
  void clockDriftIsTolerated() {
    RunParameters fast = RunParameters.defaults().withRho(0.25);
    TraceBuilder trace = leaseOf(4).gone(1, 3199, 3200);
    assertThat(trace.rulingOf(checker, fast)).isEqualTo(Ruling.OK);
    assertThat(leaseOf(4).gone(1, 3198, 3199).rulingOf(checker, fast)).isEqualTo(Ruling.VIOLATED);
  }

  @Test
  void notApplicableWithoutLeases() {
    new TraceBuilder()
        .read("k", 1, 0, 1, new RecordedKeyValue("k", "v", 1, 1, 1, 0))
        .doesNotApply(checker);
  }

  private static TraceBuilder granted() {
    return leaseOf(4).granted(2, 4, 0, 10);
  }
}

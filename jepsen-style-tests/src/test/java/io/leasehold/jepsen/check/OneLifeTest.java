package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.deletes;
import static io.leasehold.jepsen.check.TraceBuilder.leaseOf;
import static io.leasehold.jepsen.check.TraceBuilder.puts;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

class OneLifeTest {
  private static final RecordedKeyValue ATTACHED = new RecordedKeyValue("k", "v", 2, 2, 1, 1);

  private final Checker checker = new OneLife();

  @Test
  void leaseAliveForOneIntervalPasses() {
    leaseOf(4).renewed(1, 4, 100, 110).revoked(1, 200, 210).gone(1, 220, 230).isFine(checker);
  }

  @Test
  void overlappingOperationsMayDisagree() {
    leaseOf(4).gone(1, 100, 130).renewed(1, 4, 120, 140).isFine(checker);
  }

  @Test
  void equalTimestampsCountAsOverlap() {
    leaseOf(4).gone(1, 100, 120).renewed(1, 4, 120, 140).isFine(checker);
  }

  @Test
  void renewalOfUnknownOutcomeDoesNotProveALeaseAlive() {
    ended().renewalUnknown(1, 130, 140).isFine(checker);
  }

  @Test
  void observingALeaseAfterItsEndIsAViolation() {
    String words = "lease 1 was gone, and alive afterwards";
    ended().renewed(1, 4, 121, 140).isRefused(checker, words);
    ended().left(1, 3, 4, 121, 140).isRefused(checker, words);
    ended().listed(121, 140, 1L).isRefused(checker, words);
    ended().put("k", "v", 1, 2, 121, 140).isRefused(checker, words);
    ended().read("k", 2, 121, 140, ATTACHED).isRefused(checker, words);
    ended()
        .ok(new Request.Acquire("lock", 1), new Answer.Acquired("lock/1", 2, 2), 2, 121, 140)
        .isRefused(checker, words);
    ended()
        .ok(
            Request.Txn.of(List.of(new Request.Put("k", "v", 1, false))),
            new Answer.Decided(true, List.of(new Answer.Written(null))),
            2,
            121,
            140)
        .isRefused(checker, words);
  }

  @Test
  void aLeaseThatCameWithALockEndsWithItsRelease() {
    Request.Attempt attempt = new Request.Attempt(1, Request.Mode.EXCLUSIVE, 1, 4, -1);
    TraceBuilder released =
        new TraceBuilder()
            .unknown(new Request.Acquire("l", 1, attempt), 0, 10)
            .renewed(1, 4, 11, 12)
            .ok(new Request.Acquire("l", 1, attempt), new Answer.Acquired("l/1", 2, 2), 2, 20, 30)
            .ok(new Request.Release("l", "l/1", 2, attempt), new Answer.Released(), 3, 40, 50);

    released.isFine(checker);
    released.left(1, 3, 4, 60, 70).isRefused(checker, "lease 1 was gone, and alive afterwards");
  }

  @Test
  void aRenewalIsNotAcknowledgedAfterTheRevokeWas() {
    leaseOf(4).revoked(1, 20, 30).renewed(1, 4, 31, 40).isRefused(checker, "lease 1");
  }

  @Test
  void observingTheKeyDeletionProvesTheLeaseEnded() {
    leaseOf(4)
        .put("k", "v", 1, 2, 20, 30)
        .canonical(1)
        .watched(1, 30, puts("k", "v", 2, 2, 1, 1))
        .watched(1, 5000, deletes("k", 3))
        .renewed(1, 4, 5001, 5002)
        .isRefused(checker, "lease 1");
  }

  @Test
  void staleReadsDoNotProveALeaseAlive() {
    ended()
        .ok(
            new Request.Range(RecordedKeyRange.one("k"), 0, true, 0, false, Request.Order.KEY),
            new Answer.Ranged(List.of(ATTACHED), 1, false),
            2,
            130,
            140)
        .isFine(checker);
    ended()
        .ok(
            new Request.Range(RecordedKeyRange.one("k"), 2, false, 0, false, Request.Order.KEY),
            new Answer.Ranged(List.of(ATTACHED), 1, false),
            3,
            130,
            140)
        .isFine(checker);
    ended()
        .ok(new Request.ListLeases(false), new Answer.Leases(List.of(1L)), 1, 130, 140)
        .isFine(checker);
  }

  @Test
  void untakenTxnBranchDoesNotProveALeaseAlive() {
    ended()
        .ok(
            Request.Txn.of(List.of(new Request.Put("k", "v", 1, false))),
            new Answer.Decided(false, List.of()),
            2,
            121,
            140)
        .isFine(checker);
  }

  @Test
  void observingALeaseBeforeItsGrantWasSentIsAViolation() {
    new TraceBuilder()
        .listed(0, 10, 1L)
        .granted(1, 4, 11, 20)
        .isRefused(checker, "lease 1 was there before it was asked for");
  }

  @Test
  void aLeaseMayBeSeenWhileItsGrantIsUnderWay() {
    new TraceBuilder().listed(0, 12, 1L).granted(1, 4, 11, 20).isFine(checker);
  }

  @Test
  void oneNotFoundAmongManyRenewalsIsAViolation() {
    TraceBuilder trace = leaseOf(4);
    for (long i = 1; i <= 50; i++) {
      trace.renewed(1, 4, 100 * i, 100 * i + 10);
    }
    trace.gone(1, 4990, 4995).isRefused(checker, "lease 1");
  }

  @Test
  void leaseMissingFromOneListAndPresentInTheNextIsAViolation() {
    leaseOf(4)
        .granted(2, 4, 0, 10)
        .listed(20, 30, 1L, 2L)
        .listed(40, 50, 2L)
        .listed(60, 70, 1L, 2L)
        .isRefused(checker, "lease 1");
  }

  @Test
  void notApplicableWithoutLeases() {
    new TraceBuilder().doesNotApply(checker);
  }

  private static TraceBuilder ended() {
    return leaseOf(4).gone(1, 100, 120);
  }
}

package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.deletes;
import static io.leasehold.jepsen.check.TraceBuilder.nanos;
import static io.leasehold.jepsen.check.TraceBuilder.puts;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry.FencedWrite;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class FencingTest {
  private final Checker checker = new Fencing();

  @Test
  void holdersFollowOneAnother() {
    Verdict verdict =
        twoHolders().with(stored(1, 2, true)).with(stored(2, 3, true)).judgedBy(checker);
    assertThat(verdict.ruling()).as(verdict.toString()).isEqualTo(Ruling.OK);
    assertThat(verdict.figure("locks taken")).isEqualTo(2);
  }

  @Test
  void aTokenBelongsToOneHolder() {
    new TraceBuilder()
        .with(acquired("l", 1, "l/1", 2, 2, 10))
        .with(acquired("l", 2, "l/2", 2, 2, 20))
        .isRefused(checker, "two holders got the same token");
  }

  @Test
  void aTokenIsTheCreateRevisionOfItsKey() {
    new TraceBuilder()
        .with(acquired("l", 1, "l/1", 3, 3, 10))
        .canonical(1)
        .watched(1, 10, puts("l/1", "", 2, 2, 1, 1))
        .watched(1, 20, puts("x", "x", 3, 3, 1))
        .isRefused(checker, "token 3 is no create revision of l/1");
  }

  @Test
  void aLockKeyIsAttachedToTheRequestedLease() {
    new TraceBuilder()
        .with(acquired("l", 1, "l/1", 2, 2, 10))
        .canonical(1)
        .watched(1, 10, puts("l/1", "", 2, 2, 1))
        .isRefused(checker, "a lock was granted on lease 1, and its key hangs on 0");
  }

  @Test
  void aHeldLockIsNotGrantedToAnotherClient() {
    new TraceBuilder()
        .with(acquired("l", 1, "l/1", 2, 2, 10))
        .with(acquired("l", 2, "l/2", 3, 3, 20))
        .canonical(1)
        .watched(1, 10, puts("l/1", "", 2, 2, 1, 1))
        .watched(1, 15, puts("l/2", "", 3, 3, 1, 2))
        .watched(1, 18, deletes("l/1", 4))
        .isRefused(checker, "a lock was granted at revision 3, though another had it until 4");
  }

  @Test
  void waitersMustHaveLeftTheQueueToo() {
    // Nothing shows that the first client ever held the lock.
    new TraceBuilder()
        .with(acquired("l", 2, "l/2", 3, 3, 20))
        .canonical(1)
        .watched(1, 10, puts("l/1", "", 2, 2, 1, 1))
        .watched(1, 15, puts("l/2", "", 3, 3, 1, 2))
        .isRefused(checker, "though another had it");
  }

  @Test
  void aSemaphoreHasNoMoreHoldersThanPermits() {
    queued(Request.Mode.PERMIT, "l/1-0", "l/2-0").isFine(checker);
    queued(Request.Mode.PERMIT, "l/1-0", "l/2-0", "l/3-0").isRefused(checker, "another had it");
  }

  @Test
  void readersShareALockOnlyWithReaders() {
    queued(Request.Mode.READ, "l/read/1-0", "l/read/2-0").isFine(checker);
    queued(Request.Mode.READ, "l/write/1-0", "l/read/2-0").isRefused(checker, "another had it");
    queued(Request.Mode.WRITE, "l/read/1-0", "l/write/2-0").isRefused(checker, "another had it");
  }

  @Test
  void kindsOfLockWaitForEachOtherButNotForPlainKeys() {
    queued(Request.Mode.READ, "l/1", "l/read/2-0").isRefused(checker, "another had it");
    queued(Request.Mode.PERMIT, "l/1", "l/2-0").isRefused(checker, "another had it");
    queued(Request.Mode.PERMIT, "l/read/1-0", "l/2-0").isRefused(checker, "another had it");
    queued(Request.Mode.EXCLUSIVE, "l/read/1-0", "l/2").isRefused(checker, "another had it");
    queued(Request.Mode.EXCLUSIVE, "l/status", "l/2").isFine(checker);
  }

  /** The last key is granted the lock while all exist. */
  private static TraceBuilder queued(Request.Mode mode, String... keys) {
    int last = keys.length;
    Request acquire = new Request.Acquire("l", last, new Request.Attempt(1, mode, 0, 0, -1));
    TraceBuilder trace =
        new TraceBuilder()
            .ok(acquire, new Answer.Acquired(keys[last - 1], last + 1, last + 1), last + 1, 0, 20)
            .canonical(1);
    for (int lease = 1; lease <= last; lease++) {
      trace.watched(1, lease, puts(keys[lease - 1], "", lease + 1, lease + 1, 1, lease));
    }
    return trace;
  }

  @Test
  void locksWithDifferentNamesAreIndependent() {
    new TraceBuilder()
        .with(acquired("l", 1, "l/1", 2, 2, 10))
        .with(acquired("m", 2, "m/2", 3, 3, 20))
        .canonical(1)
        .watched(1, 10, puts("l/1", "", 2, 2, 1, 1))
        .watched(1, 15, puts("m/2", "", 3, 3, 1, 2))
        .isFine(checker);
  }

  @Test
  void grantingALockAfterItsKeyWasDeletedIsAViolation() {
    new TraceBuilder()
        .with(acquired("l", 1, "l/1", 2, 3, 20))
        .canonical(1)
        .watched(1, 10, puts("l/1", "", 2, 2, 1, 1))
        .watched(1, 25, deletes("l/1", 3))
        .isRefused(checker, "though its key was there from 2 to 3 only");
    new TraceBuilder()
        .with(acquired("l", 1, "l/1", 2, 0, 20))
        .canonical(1)
        .watched(1, 5, puts("l/1", "", 2, 2, 1, 1))
        .watched(1, 10, deletes("l/1", 3))
        .isRefused(checker, "whose key was seen to be gone before");
  }

  @Test
  void aRequestRepeatedAfterItsReleaseTakesNothingAndReportsNoLoss() {
    Request.Attempt attempt = new Request.Attempt(1, Request.Mode.EXCLUSIVE, 0, 0, -1);
    Request acquire = new Request.Acquire("l", 1, attempt);
    Request release = new Request.Release("l", "l/1", 2, attempt);
    Supplier<TraceBuilder> released =
        () -> twoHolders().ok(release, new Answer.Released(), 4, 20, 25);

    released.get().ok(acquire, new Answer.NotHeld("SUPERSEDED"), 4, 40, 50).isFine(checker);
    released
        .get()
        .ok(acquire, new Answer.Acquired("l/1", 5, 5), 5, 40, 50)
        .isRefused(checker, "took a lock after its own release");
    released
        .get()
        .ok(release, new Answer.NotHeld("LOST"), 4, 40, 50)
        .isRefused(checker, "is reported as lost");
  }

  @Test
  void aGuardedWriteNeedsItsHoldersKey() {
    twoHolders()
        .ok(guarded(2), done(), 4, 40, 50)
        .watched(1, 50, puts("x", "x", 5, 5, 1))
        .isFine(checker);
    twoHolders()
        .ok(guarded(2), done(), 5, 40, 50)
        .watched(1, 50, puts("x", "x", 5, 5, 1))
        .isRefused(checker, "a write guarded by token 2 took effect at revision 5");
  }

  @Test
  void aGuardedWriteThatWasRefusedIsFine() {
    twoHolders().ok(guarded(2), new Answer.Decided(false, List.of()), 4, 40, 50).isFine(checker);
  }

  @Test
  void theStoreAcceptsNoSmallerToken() {
    twoHolders()
        .with(stored(2, 2, true))
        .with(stored(1, 3, true))
        .isRefused(checker, "store accepted token 2 after 3");
    Verdict verdict =
        twoHolders().with(stored(1, 3, true)).with(stored(2, 2, false)).judgedBy(checker);
    assertThat(verdict.ruling()).isEqualTo(Ruling.OK);
    assertThat(verdict.figure("writes that the store refused")).isEqualTo(1);
  }

  @Test
  void inconclusiveWithoutALog() {
    new TraceBuilder()
        .with(acquired("l", 1, "l/1", 2, 2, 10))
        .isInconclusive(checker, "no canonical");
  }

  @Test
  void notApplicableWithoutLocks() {
    new TraceBuilder().doesNotApply(checker);
  }

  private static Request guarded(long token) {
    return new Request.Txn(
        List.of(Request.Guard.created("l/1", Request.Relation.EQUAL, token)),
        List.of(new Request.Put("x", "x", 0, false)),
        List.of());
  }

  private static Answer done() {
    return new Answer.Decided(true, List.of(new Answer.Written(null)));
  }

  private static FencedWrite stored(long sequence, long token, boolean accepted) {
    return new FencedWrite("store", sequence, token, accepted, 0);
  }

  private static TraceBuilder twoHolders() {
    return new TraceBuilder()
        .with(acquired("l", 1, "l/1", 2, 2, 10))
        .with(acquired("l", 2, "l/2", 3, 4, 30))
        .canonical(1)
        .watched(1, 10, puts("l/1", "", 2, 2, 1, 1))
        .watched(1, 15, puts("l/2", "", 3, 3, 1, 2))
        .watched(1, 25, deletes("l/1", 4));
  }

  static Op acquired(String lock, long leaseId, String key, long token, long held, long at) {
    return Op.ok(
        leaseId,
        "n1",
        new Request.Acquire(lock, leaseId),
        new Answer.Acquired(key, token, held),
        held,
        1,
        nanos(at),
        nanos(at + 5));
  }
}

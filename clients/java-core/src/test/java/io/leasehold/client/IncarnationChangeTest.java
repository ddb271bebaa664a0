package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.internal.lock.QueueKeys;
import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import io.leasehold.core.state.MemoryStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests holders, waiters and registrations whose cluster is restored or set up again. */
@Timeout(60)
@ParameterizedClass
@EnumSource(Way.class)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with the cluster
final class IncarnationChangeTest {
  private static final Duration TTL = Duration.ofSeconds(60);

  /** Far less than the time between two renewals. */
  private static final Duration SOON = Duration.ofSeconds(1);

  private static final long BUMPED = 1_000_000;

  @AutoClose private final SimulatedCluster cluster;
  private final Session first;
  private final Session second;

  IncarnationChangeTest(Way way) {
    cluster = new SimulatedCluster(way);
    first = session();
    second = session();
  }

  private Session session() {
    return Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
  }

  private void restore(MemoryStore backup) {
    cluster.restore(backup, BUMPED);
    cluster.pass(SOON);
  }

  private void awaitQueue(String prefix, int size) {
    cluster.awaitThat(size + " entries", () -> cluster.queue(prefix).size() == size);
  }

  private static Hold permit(Session session) throws InterruptedException {
    return session.semaphore("s", 1).acquire();
  }

  @Test
  void aHolderFromBeforeTheBackupKeepsItsLockAndStillNoticesItsDeletion() {
    DistributedLock lock = first.lock("l");
    lock.lock();
    long token = lock.fencingToken();
    restore(cluster.member.backup());
    cluster.pass(TTL.multipliedBy(2));
    assertThat(lock.confirmHeld()).isTrue();
    assertThat(lock.fencingToken()).isEqualTo(token);
    cluster.member.delete(lock.key().orElseThrow().text());
    cluster.settle();
    assertThat(lock.isHeld()).isFalse();
  }

  @Test
  void aHoldFromAfterTheBackupIsLostAndItsWorkInterrupted() throws Exception {
    MemoryStore backup = cluster.member.backup();
    Hold hold = permit(first);
    CountDownLatch begun = new CountDownLatch(1);
    BackgroundCall<Boolean> work =
        BackgroundCall.start(() -> hold.runWhileHeld(own -> BackgroundCall.beginAndBlock(begun)));
    begun.await();
    restore(backup);
    assertThat(work.failure(LeaseLostException.class).reason())
        .isEqualTo(LossReason.HISTORY_CHANGED);
    assertThat(first.state()).isEqualTo(LeaseState.ALIVE);
  }

  @Test
  void aLeaseFromAfterTheBackupIsLostAtOnce() {
    MemoryStore backup = cluster.member.backup();
    Session later = session();
    restore(backup);
    assertThat(later.lossReason()).contains(LossReason.HISTORY_CHANGED);
    cluster.member.endLease(first.leaseId());
    cluster.pass(TTL.dividedBy(2));
    assertThat(first.lossReason()).contains(LossReason.REVOKED);
  }

  @Test
  void aHolderThatIsNotFirstAnyMoreLosesItsHoldAndItsKey() throws Exception {
    cluster.member.occupy("s");
    BackgroundCall<Hold> waiter = BackgroundCall.start(() -> permit(second));
    awaitQueue("s/", 2);
    MemoryStore backup = cluster.member.backup();
    cluster.member.delete("s/beef");
    Hold hold = waiter.get();
    restore(backup);
    assertThat(hold.lost().get()).isEqualTo(LossReason.HISTORY_CHANGED);
    assertThat(cluster.queue("s/")).extracting(KeyEntry::key).containsExactly(Bytes.of("s/beef"));
  }

  @Test
  void confirmationFailsForAKeyThatIsNotFirst() throws Exception {
    cluster.member.occupy("s");
    BackgroundCall<Hold> waiter = BackgroundCall.start(() -> permit(first));
    awaitQueue("s/", 2);
    MemoryStore backup = cluster.member.backup();
    cluster.member.delete("s/beef");
    Hold hold = waiter.get();
    // As with an etcd that was restored under the same cluster ID.
    cluster.member.restore(backup, BUMPED);
    assertThat(hold.confirmHeld()).isFalse();
  }

  @Test
  void releasedKeysOfEveryKindAreDeletedAndTheUsersOwnStay() throws Exception {
    String own = "workers/" + Long.toHexString(first.leaseId());
    long unused = cluster.context.keys().put(Bytes.of(own), Bytes.empty(), first.leaseId());
    first.lock("l").lock();
    List<Hold> holds =
        List.of(permit(first), first.readWriteLock("r").read(), first.readWriteLock("w").write());
    MemoryStore backup = cluster.member.backup();
    first.lock("l").unlock();
    holds.forEach(Hold::close);
    cluster.loseAnswer(Kind.COMMIT);
    restore(backup);
    assertThat(cluster.queue("")).extracting(KeyEntry::key).containsExactly(Bytes.of(own));
  }

  @Test
  void locksOfSessionsThatWereClosedAfterTheBackupAreFreeAtOnce() throws Exception {
    Hold hold = LeasedLocks.take(cluster.context, "alone", Duration.ZERO, TTL).orElseThrow();
    first.lock("closed").lock();
    second.lock("open").lock();
    MemoryStore backup = cluster.member.backup();
    hold.close();
    first.close();
    cluster.loseAnswer(Kind.REVOKE);
    restore(backup);
    assertThat(cluster.queue("")).extracting(KeyEntry::leaseId).containsExactly(second.leaseId());
  }

  @Test
  void releasedKeysAreDeletedHoweverManyNamesTheSessionHasUsed() {
    for (int i = 0; i < QueueKeys.PREFIXES_MAX; i++) {
      first.lock("l" + i).lock();
      first.lock("l" + i).unlock();
    }
    String own = "workers/" + Long.toHexString(first.leaseId());
    long unused = cluster.context.keys().put(Bytes.of(own), Bytes.of("10.0.0.7"), first.leaseId());
    first.lock("last").lock();
    MemoryStore backup = cluster.member.backup();
    first.lock("last").unlock();
    restore(backup);
    assertThat(cluster.queue("")).extracting(KeyEntry::key).containsExactly(Bytes.of(own));
  }

  @Test
  void aLockTakenAgainAfterTheBackupIsLostAndItsOlderKeyDeleted() {
    DistributedLock lock = first.lock("l");
    lock.lock();
    MemoryStore backup = cluster.member.backup();
    lock.unlock();
    lock.lock();
    restore(backup);
    assertThat(lock.isHeld()).isFalse();
    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void aRestoredKeyIsNotReusedEvenBeforeItIsDeleted() {
    DistributedLock lock = first.lock("l");
    lock.lock();
    MemoryStore backup = cluster.member.backup();
    lock.unlock();
    cluster.refuse(Kind.READ);
    cluster.restore(backup, BUMPED);
    assertThat(cluster.queue("l/")).hasSize(1);
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.fencingToken()).isGreaterThan(BUMPED);
    cluster.pass(SOON);
    assertThat(lock.confirmHeld()).isTrue();
  }

  @Test
  void anAnswerOfTheFormerIncarnationGrantsNoLock() {
    MemoryStore backup = cluster.member.backup();
    cluster.after(Kind.COMMIT, () -> cluster.restore(backup, BUMPED));
    DistributedLock lock = first.lock("l");
    lock.lock();
    assertThat(lock.fencingToken()).isGreaterThan(BUMPED);
  }

  @Test
  void waitersJoinAgainAndGetTokensOfTheNewIncarnation() throws Exception {
    Hold hold = permit(first);
    BackgroundCall<Long> early = BackgroundCall.start(() -> takeAndRelease(second));
    awaitQueue("s/", 2);
    MemoryStore backup = cluster.member.backup();
    BackgroundCall<Long> late = BackgroundCall.start(() -> takeAndRelease(second));
    awaitQueue("s/", 3);
    restore(backup);
    cluster.awaitThat(
        "both wait again",
        () ->
            cluster.queue("s/").stream().filter(one -> one.createRevision() > BUMPED).count() == 2);
    assertThat(hold.release()).isTrue();
    assertThat(List.of(early.get(), late.get())).allMatch(token -> token > BUMPED);
  }

  private static long takeAndRelease(Session session) throws InterruptedException {
    try (Hold hold = permit(session)) {
      return hold.fencingToken();
    }
  }

  @Test
  void aHoldThatCannotBeVerifiedEndsWithItsLastRenewalInTheFormerIncarnation() throws Exception {
    Hold hold = permit(first);
    cluster.always(Kind.READ, Request::refuse);
    restore(cluster.member.backup());
    cluster.pass(TTL.dividedBy(2));
    assertThat(hold.remaining()).isPositive().isLessThan(TTL.dividedBy(2));
    cluster.pass(TTL.dividedBy(2));
    assertThat(first.state()).isEqualTo(LeaseState.ALIVE);
    assertThat(hold.lost().get()).isEqualTo(LossReason.HISTORY_CHANGED);
  }

  @Test
  void aLeaderOfALaterTermIsDeposedAndElectedWithANewToken() {
    TestCandidate leader = new TestCandidate(cluster, "e", "me", TTL);
    Hold first = leader.nextTerm();
    MemoryStore backup = cluster.member.backup();
    first.close();
    Hold second = leader.nextTerm();

    restore(backup);

    assertThat(leader.nextTerm().fencingToken()).isGreaterThan(BUMPED);
    assertThat(second.isHeld()).isFalse();
    assertThat(cluster.queue("e/")).hasSize(1);
  }

  @Test
  void aRegistrationReturnsInAClusterWhoseRevisionsStartAgain() {
    cluster.restore(cluster.member.backup(), BUMPED);
    try (Registration registration =
        Registration.start(cluster.context, Bytes.of("k"), Bytes.of("v"), TTL)) {
      cluster.restore(new MemoryStore(), 1);
      cluster.pass(SOON);
      assertThat(cluster.entry("k")).isPresent();
      assertThat(registration.isRegistered()).isTrue();
    }
  }

  @Test
  void aCacheThatWasReadJustBeforeTheMoveReadsAgain() {
    cluster.member.put("c/old", "");
    cluster.after(Kind.READ, () -> cluster.restore(new MemoryStore(), 100));
    try (KeyCache cache =
        KeyCache.start(cluster.context.observableKeys(), Bytes.of("c/"), entries -> {})) {
      cluster.pass(SOON);
      assertThat(cache.entries()).isEmpty();
    }
  }
}

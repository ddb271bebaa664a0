package io.leasehold.client;

import static io.leasehold.client.DistributedLockTest.assertLost;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.event.Level;

/** Tests held keys that are deleted while their leases stay alive. */
@Timeout(60)
@ParameterizedClass
@EnumSource(Way.class)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with the cluster
final class HeldKeyTest {
  private static final Duration TTL = Duration.ofSeconds(60);

  /** Far less than the time between two renewals. */
  private static final Duration SOON = Duration.ofMillis(200);

  @AutoClose private final SimulatedCluster cluster;
  private final Session session;

  HeldKeyTest(Way way) {
    cluster = new SimulatedCluster(way);
    session = session();
  }

  private Session session() {
    return Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
  }

  private void delete(DistributedLock lock) {
    cluster.member.delete(lock.key().orElseThrow().text());
  }

  @Test
  void aLockWhoseKeyIsDeletedIsNotHeldAnyMore() {
    DistributedLock lock = session.lock("l");
    lock.lock();
    cluster.pass(SOON);
    assertThat(lock.isHeld()).isTrue();
    delete(lock);
    cluster.settle();
    assertThat(lock.isHeld()).isFalse();
    assertThat(lock.remaining()).isZero();
    assertLost(LossReason.REVOKED, lock::tryLock);
    lock.unlock();
    lock.lock();
    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void aDeletionBeforeTheKeyIsWatchedIsNoticed() {
    DistributedLock lock = session.lock("l");
    lock.lock();
    delete(lock);
    cluster.pass(SOON);
    assertThat(lock.isHeld()).isFalse();
  }

  @Test
  void aRevokeIsNoticedBeforeTheNextRenewal() {
    DistributedLock lock = session.lock("l");
    lock.lock();
    cluster.member.endLease(session.leaseId());
    cluster.pass(SOON);
    assertThat(lock.isHeld()).isFalse();
  }

  @Test
  void workIsInterruptedWhenTheKeyIsDeleted() throws Exception {
    DistributedLock lock = session.lock("l");
    CountDownLatch begun = new CountDownLatch(1);
    BackgroundCall<Boolean> working =
        BackgroundCall.run(() -> lock.runWhileHeld(own -> BackgroundCall.beginAndBlock(begun)));
    begun.await();
    cluster.member.delete(cluster.queue("l/").get(0).key().text());
    cluster.pass(SOON);
    assertThat(working.failure(LeaseLostException.class).reason()).isEqualTo(LossReason.REVOKED);
  }

  @Test
  void aDeletionThatWasCompactedAwayIsNoticed() {
    DistributedLock lock = session.lock("l");
    DistributedLock other = session.lock("other");
    lock.lock();
    other.lock();
    cluster.pass(SOON);
    cluster.member.suspend(true);
    delete(lock);
    cluster.member.put("elsewhere", "x");
    cluster.member.compact();
    cluster.member.suspend(false);
    cluster.settle();
    assertThat(lock.isHeld()).isFalse();
    assertThat(other.isHeld()).isTrue();
  }

  @Test
  void overwritingTheLockKeyDoesNotLoseTheLock() {
    DistributedLock lock = session.lock("l");
    lock.lock();
    cluster.pass(SOON);
    cluster.member.put(lock.key().orElseThrow().text(), "x", session.leaseId());
    cluster.settle();
    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void aLockKeyThatIsOverwrittenWithoutALeaseIsLost() {
    DistributedLock lock = session.lock("l");
    lock.lock();
    cluster.pass(SOON);
    cluster.member.put(lock.key().orElseThrow().text(), "x");
    cluster.settle();
    assertThat(lock.isHeld()).isFalse();
  }

  @Test
  void holderCanBeFoundAndItsLockBroken() throws Exception {
    assertThat(LockHolders.find(cluster.context.keys(), "l")).isEmpty();
    assertThat(LockHolders.breakLock(cluster.context.keys(), "l")).isFalse();
    session.lock("l/inner").lock();
    DistributedLock lock = session.lock("l");
    lock.lock();
    DistributedLock next = session().lock("l");
    BackgroundCall<Boolean> waiting = BackgroundCall.run(next::lockInterruptibly);
    LockHolder holder = LockHolders.find(cluster.context.keys(), "l").orElseThrow();
    assertThat(holder.name()).isEqualTo("simulated");
    assertThat(holder.since()).isPresent();
    assertThat(holder.fencingToken()).isEqualTo(lock.fencingToken());
    assertThat(holder.leaseId()).isEqualTo(session.leaseId());
    assertThat(LockHolders.breakLock(cluster.context.keys(), "l")).isTrue();
    assertThat(waiting.get()).isTrue();
    cluster.pass(SOON);
    assertThat(lock.isHeld()).isFalse();
    assertThat(next.isHeldInSession()).isTrue();
  }

  @Test
  void valueOfAForeignHolderIsUsedAsItsName() {
    var unused = cluster.member.joinByRecipe("l", "anything at all");
    LockHolder holder = LockHolders.find(cluster.context.keys(), "l").orElseThrow();
    assertThat(holder.name()).isEqualTo("anything at all");
    assertThat(holder.since()).isEmpty();
  }

  @Test
  void aPermitWhoseKeyIsDeletedIsNotHeldAnyMore() throws Exception {
    Hold permit = session.semaphore("s", 1).acquire();
    cluster.member.delete(permit.key().text());
    cluster.pass(SOON);
    assertThat(permit.isHeld()).isFalse();
    assertThat(permit.remaining()).isZero();
  }

  @Test
  void workThatReleasesItsOwnPermitIsNotInterrupted() throws Exception {
    Hold permit = session.semaphore("s", 1).acquire();
    boolean wasInterrupted =
        permit.runWhileHeld(
            own -> {
              permit.close();
              return Thread.currentThread().isInterrupted();
            });
    assertThat(wasInterrupted).isFalse();
    assertThat(cluster.queue("s/")).isEmpty();
  }

  /** The next holder would begin beside it otherwise. */
  @Test
  void aPermitReleasedByAnotherThreadIsFreeOnceItsWorkHasStopped() throws Exception {
    Hold permit = session.semaphore("s", 1).acquire();
    SlowStop slow = new SlowStop();
    BackgroundCall<Boolean> working =
        BackgroundCall.run(() -> permit.runWhileHeld(own -> slow.work()));
    slow.awaitBegin();
    slow.expectNext(cluster, Kind.COMMIT);
    assertThat(permit.release()).isTrue();
    slow.assertRequestWaited();
    assertThat(cluster.queue("s/")).isEmpty();
    assertThat(working.failure(LeaseLostException.class)).hasMessageContaining("was released");
  }

  @Test
  void stuckWorkDelaysThePermitReleaseByAtMostOneTtl() throws Exception {
    Hold permit = session.semaphore("s", 1).acquire();
    CountDownLatch begun = new CountDownLatch(1);
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    BackgroundCall<Boolean> working =
        BackgroundCall.run(
            () ->
                permit.runWhileHeld(
                    own -> {
                      begun.countDown();
                      // An interrupt does not end this.
                      return end.join();
                    }));
    begun.await();
    BackgroundCall<Boolean> closing = BackgroundCall.run(permit::close);
    cluster.awaitThat("it is given back", () -> !permit.isHeld());
    while (!closing.isDone()) {
      cluster.pass(Duration.ofSeconds(1));
    }
    assertThat(cluster.queue("s/")).isEmpty();
    assertThat(end.complete(true)).isTrue();
    assertThat(working.failure(LeaseLostException.class)).isNotNull();
  }

  @Test
  void leaderWhoseKeyIsDeletedIsDeposedAndCampaignsAgain() {
    TestCandidate leader = new TestCandidate(cluster, "e", "me", TTL);
    Hold term = leader.nextTerm();

    cluster.member.delete(term.key().text());
    cluster.pass(SOON);

    assertThat(leader.nextTerm().fencingToken()).isGreaterThan(term.fencingToken());
    assertThat(term.isHeld()).isFalse();
  }

  @Test
  void holdsThatCannotBeFollowedWarnOnceAndArePolledUntilTheyCan() throws Exception {
    List<Hold> holds = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      holds.add(session.semaphore("s" + i, 1).acquire());
    }
    cluster.always(Kind.WATCH, Request::refuse);
    cluster.network.breakStreams();
    cluster.pass(Duration.ofSeconds(10));
    cluster.member.delete(holds.get(17).key().text());
    cluster.pass(Duration.ofSeconds(1));
    assertThat(holds).filteredOn(hold -> !hold.isHeld()).containsExactly(holds.get(17));
    assertThat(cluster.asked(Kind.WATCH)).isLessThan(60);
    assertThat(RecordedLogs.lines(Level.WARN, "to follow held locks")).hasSize(1);

    cluster.script(Kind.WATCH).clear();
    cluster.pass(Duration.ofSeconds(5));
    int reads = cluster.asked(Kind.READ);
    cluster.pass(TTL);
    assertThat(cluster.asked(Kind.READ)).isEqualTo(reads);
    cluster.member.delete(holds.get(3).key().text());
    cluster.settle();
    assertThat(holds.get(3).isHeld()).isFalse();
  }

  @Test
  void aHoldThatCanBeNeitherFollowedNorReadIsLostWithinATtl() throws Exception {
    Hold hold = session.semaphore("s", 1).acquire();
    cluster.fallSilent();
    cluster.network.breakStreams();
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT.plusSeconds(5));
    cluster.always(Kind.WATCH, Request::refuse);
    cluster.always(Kind.READ, Request::refuse);
    cluster.network.breakStreams();
    cluster.speak();
    cluster.pass(TTL.dividedBy(2));
    assertThat(hold.isHeld()).isTrue();
    assertThat(RecordedLogs.lines(Level.WARN, "refuses to follow held locks")).hasSize(1);
    cluster.pass(TTL.dividedBy(2).plusSeconds(1));
    assertThatThrownBy(hold::requireHeld).hasMessageContaining("cannot be read");
  }
}

package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.event.Level;

/**
 * Tests locks against a fake cluster, covering outages and races that a real cluster cannot
 * reproduce on demand.
 */
@Timeout(60)
@ParameterizedClass
@EnumSource(Way.class)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with the cluster
final class DistributedLockTest {
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofSeconds(60);

  @AutoClose private final SimulatedCluster cluster;

  DistributedLockTest(Way way) {
    cluster = new SimulatedCluster(way);
  }

  private Session session(Duration ttl) {
    return Session.open(cluster.context, ttl, OnLoss.STAY_LOST);
  }

  /** Takes a lock on a thread of its own, which is not the test's. */
  private static void hold(DistributedLock lock) throws Exception {
    boolean unused = BackgroundCall.run(lock::lockInterruptibly).get();
  }

  /** Takes a lock, and begins to unlock it while the cluster does not answer. */
  private BackgroundCall<Boolean> unlockWithoutAnswer(DistributedLock lock) {
    BackgroundCall<Boolean> unlocking =
        BackgroundCall.run(
            () -> {
              lock.lock();
              cluster.fallSilent();
              lock.unlock();
            });
    cluster.awaitThat("the release is requested", () -> cluster.asked(Kind.COMMIT) == 2);
    return unlocking;
  }

  static void assertLost(LossReason reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            LeaseLostException.class, lost -> assertThat(lost.reason()).isEqualTo(reason));
  }

  /** Returns the holder's key for the lock "l". */
  private Bytes holdersKey() {
    return cluster.queue("l/").get(0).key();
  }

  /** Waits until the lock "l" has a waiter. */
  private void awaitWaiting() {
    Bytes key = holdersKey();
    cluster.awaitThat("somebody waits for the holder", () -> cluster.hasWaiterBehind(key));
  }

  @Test
  void unlockOnASilentClusterReturnsWhenTheLeaseIsLost() throws Exception {
    DistributedLock lock = session(TTL).lock("l");
    BackgroundCall<Boolean> unlocking = unlockWithoutAnswer(lock);
    cluster.pass(Duration.ofMillis(4900));
    assertThat(unlocking.isDone()).isFalse();
    cluster.pass(Duration.ofMillis(100));
    // Half of the request's time has passed.
    assertThat(unlocking.get()).isTrue();
    assertThat(lock.isHeld()).isFalse();
    assertLost(LossReason.UNREACHABLE, lock::lock);
  }

  /** As after a pause of the whole guest, which no clock of its own has noticed. */
  @Test
  void confirmHeldDetectsALossBeforeTheLocalDeadline() throws Exception {
    DistributedLock lock = session(TTL).lock("l");
    assertThat(lock.confirmHeld()).isFalse();
    lock.lock();
    assertThat(lock.confirmHeld()).isTrue();
    cluster.member.suspend(true);
    cluster.member.endLease(cluster.queue("l/").get(0).leaseId());
    assertThat(lock.isHeld()).isTrue();
    assertThat(lock.confirmHeld()).isFalse();
  }

  @Test
  void atMostLimitsTheHoldTime() {
    DistributedLock lock = session(LONG).lock("l");
    assertThatThrownBy(() -> lock.atMost(TTL)).isInstanceOf(IllegalMonitorStateException.class);
    assertThat(lock.holdCount()).isZero();
    lock.lock();
    lock.atMost(Duration.ofSeconds(10));
    cluster.pass(Duration.ofSeconds(9));
    lock.atMost(Duration.ofSeconds(10));
    cluster.pass(Duration.ofSeconds(9));
    assertThat(lock.isHeld()).isTrue();
    cluster.pass(Duration.ofSeconds(1));
    assertThat(lock.isHeld()).isFalse();
    cluster.awaitThat("others can have it", () -> cluster.queue("l/").isEmpty());
    assertLost(LossReason.EXPIRED, () -> lock.atMost(TTL));
    assertThat(lock.holdCount()).isEqualTo(1);
    assertThat(lock.release()).isFalse();
    assertThat(lock.holdCount()).isZero();
  }

  @Test
  void workOnASilentClusterIsInterruptedAndOverWhenTheLeaseIsLost() throws Exception {
    DistributedLock lock = session(TTL).lock("l");
    CountDownLatch begun = new CountDownLatch(1);
    BackgroundCall<Boolean> working =
        BackgroundCall.run(() -> lock.runWhileHeld(own -> BackgroundCall.beginAndBlock(begun)));
    begun.await();
    cluster.fallSilent();
    cluster.pass(Duration.ofMillis(3400));
    cluster.awaitThat("the work has ended", () -> cluster.asked(Kind.COMMIT) == 2);
    cluster.pass(Duration.ofMillis(1600));
    assertThat(working.failure(LeaseLostException.class)).hasMessageContaining("at risk");
    assertThat(working.wasInterrupted()).isFalse();
  }

  @Test
  void anUnansweredReleaseIsRetriedInTheBackground() throws Exception {
    DistributedLock lock = session(LONG).lock("l");
    BackgroundCall<Boolean> unlocking = unlockWithoutAnswer(lock);
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT);
    assertThat(unlocking.get()).isTrue();
    assertThat(cluster.queue("l/")).hasSize(1);
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.queue("l/")).isEmpty();
    hold(lock);
  }

  @Test
  void aLockIsNotTakenAgainBeforeItsReleaseIsConfirmed() throws Exception {
    DistributedLock lock = session(LONG).lock("l");
    BackgroundCall<Boolean> unlocking = unlockWithoutAnswer(lock);
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT);
    assertThat(unlocking.get()).isTrue();
    BackgroundCall<Boolean> trying = BackgroundCall.start(lock::tryLock);
    cluster.passUntil("the try has ended", trying::isDone);
    assertThat(trying.get()).isFalse();
    BackgroundCall<Boolean> again = BackgroundCall.run(lock::lockInterruptibly);
    // Closing the client ends the wait.
    cluster.client.close();
    LeaseholdException failure = again.failure(LeaseholdException.class);
    assertThat(failure).isInstanceOfAny(LeaseLostException.class, UnavailableException.class);
  }

  @Test
  void aRefusalDoesNotHideAQueueEntryWhoseAnswerWasLost() {
    DistributedLock lock = session(LONG).lock("l");
    cluster.loseAnswer(Kind.COMMIT);
    cluster.refuse(Kind.COMMIT);
    assertThatThrownBy(lock::lock).hasMessageContaining("a limit is reached");
    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void lockWithARevokedLeaseFailsWithoutAQueueEntry() {
    Session session = session(TTL);
    cluster.member.endLease(session.leaseId());
    assertLost(LossReason.REVOKED, () -> session.lock("l").lock());
    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void aWaiterStopsWaitingWhenItsLeaseIsLost() throws Exception {
    DistributedLock held = session(LONG).lock("l");
    hold(held);
    Session session = session(TTL);
    BackgroundCall<Boolean> waiting = BackgroundCall.run(session.lock("l")::lockInterruptibly);
    awaitWaiting();
    cluster.member.endLease(session.leaseId());
    cluster.pass(TTL);
    assertThat(waiting.failure(LeaseLostException.class).reason()).isEqualTo(LossReason.REVOKED);
    assertThat(held.isHeldInSession()).isTrue();
  }

  @Test
  void closingTheSessionEndsTheWaitAndLeavesNoEntry() throws Exception {
    DistributedLock held = session(TTL).lock("l");
    hold(held);
    Session session = session(TTL);
    BackgroundCall<Boolean> waiting = BackgroundCall.run(session.lock("l")::lockInterruptibly);
    awaitWaiting();
    session.close();
    assertThat(waiting.failure(LeaseLostException.class).reason()).isEqualTo(LossReason.CLOSED);
    assertThat(cluster.queue("l/")).hasSize(1);
    assertThat(cluster.hasLease(session.leaseId())).isFalse();
  }

  @Test
  void closingTheClientEndsTheWait() throws Exception {
    DistributedLock held = session(TTL).lock("l");
    hold(held);
    BackgroundCall<Boolean> waiting = BackgroundCall.run(session(TTL).lock("l")::lockInterruptibly);
    awaitWaiting();
    cluster.client.close();
    assertThat(waiting.failure(LeaseholdException.class)).isNotNull();
    assertThat(held.isHeldInSession()).isFalse();
  }

  @Test
  void anInterruptEndsTheWaitAndGivesTheEntryUp() throws Exception {
    DistributedLock held = session(TTL).lock("l");
    hold(held);
    BackgroundCall<Boolean> waiting = BackgroundCall.run(session(TTL).lock("l")::lockInterruptibly);
    awaitWaiting();
    assertThat(cluster.queue("l/")).hasSize(2);
    waiting.interrupt();
    InterruptedException unused = waiting.failure(InterruptedException.class);
    assertThat(cluster.queue("l/")).hasSize(1);
    assertThat(waiting.wasInterrupted()).isFalse();
  }

  @Test
  void interruptDuringARequestThrowsAndRemovesTheQueueEntry() throws Exception {
    Session session = session(LONG);
    cluster.fallSilent();
    BackgroundCall<Boolean> waiting = BackgroundCall.run(session.lock("l")::lockInterruptibly);
    cluster.awaitThat("it is asked", () -> cluster.asked(Kind.COMMIT) == 1);
    waiting.interrupt();
    InterruptedException unused = waiting.failure(InterruptedException.class);
    // The request was under way, and takes effect yet.
    cluster.speak();
    cluster.awaitThat("the place is given up", () -> cluster.asked(Kind.COMMIT) == 2);
    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void aLockThatIsNotFreeLeavesNoEntryBehind() throws Exception {
    hold(session(TTL).lock("l"));
    DistributedLock other = session(TTL).lock("l");
    assertThat(other.tryLock()).isFalse();
    assertThat(other.tryLock(Duration.ofMillis(1))).isFalse();
    assertThat(other.tryLock(Duration.ZERO)).isFalse();
    assertThat(cluster.queue("l/")).hasSize(1);
    assertThat(session(TTL).lock("free").tryLock(0, TimeUnit.SECONDS)).isTrue();
    assertThat(session(TTL).lock("too").tryLock(Long.MAX_VALUE, TimeUnit.DAYS)).isTrue();
  }

  @Test
  void pausedHolderSeesTheLossImmediatelyOnResume() {
    DistributedLock lock = session(TTL).lock("l");
    lock.lock();
    assertThat(lock.isHeldByCurrentThread()).isTrue();
    cluster.pause(Duration.ofSeconds(6));
    assertThat(lock.isHeld()).isFalse();
    assertThat(lock.remaining()).isZero();
    assertLost(LossReason.EXPIRED, lock::tryLock);
    int asked = cluster.asked(Kind.COMMIT);
    lock.unlock();
    assertThat(cluster.asked(Kind.COMMIT)).isEqualTo(asked);
  }

  @Test
  void reentrantLockingSendsNoRequest() {
    DistributedLock lock = session(TTL).lock("l");
    lock.lock();
    int asked = cluster.asked(Kind.COMMIT) + cluster.asked(Kind.READ);
    cluster.fallSilent();
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
    assertThat(lock.isHeld()).isTrue();
    assertThat(cluster.asked(Kind.COMMIT) + cluster.asked(Kind.READ)).isEqualTo(asked);
  }

  /** A thread that worked without the lock because another has it would be the mistake. */
  @Test
  void aThreadSeesTheLockAsNotHeldWhileAnotherHoldsIt() throws Exception {
    DistributedLock lock = session(TTL).lock("l");
    hold(lock);
    assertThat(lock.isHeldInSession()).isTrue();
    assertThat(lock.isHeld()).isFalse();
    assertThat(lock.isHeldByCurrentThread()).isFalse();
    assertThat(lock.confirmHeld()).isFalse();
    assertThat(lock.remaining()).isZero();
    assertThat(lock.key()).isEmpty();
    assertThat(lock.holdCount()).isZero();
    assertThatThrownBy(lock::fencingToken).isInstanceOf(IllegalMonitorStateException.class);
    assertThatThrownBy(lock::release).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void releaseTellsWhetherTheLockWasHeldUntilThen() {
    DistributedLock lock = session(TTL).lock("l");
    lock.lock();
    lock.lock();
    assertThat(lock.release()).isTrue();
    assertThat(lock.isHeld()).isTrue();
    assertThat(lock.release()).isTrue();
    assertThatThrownBy(lock::release).isInstanceOf(IllegalMonitorStateException.class);
    lock.lock();
    cluster.member.suspend(true);
    cluster.member.delete(lock.key().orElseThrow().text());
    assertThat(lock.isHeld()).isTrue();
    assertThat(lock.release()).isFalse();
    lock.lock();
    cluster.pause(TTL.plusSeconds(1));
    assertThat(lock.release()).isFalse();
  }

  @Test
  void unlockWarnsOfALockThatWasLostBefore() throws Exception {
    String name = "/warned-" + UUID.randomUUID();
    Session session = session(TTL);
    DistributedLock lock = session.lock("l" + name);
    lock.lock();
    lock.unlock();
    assertThat(RecordedLogs.lines(Level.WARN, "l" + name)).isEmpty();
    lock.lock();
    cluster.member.delete(lock.key().orElseThrow().text());
    lock.unlock();
    assertThat(RecordedLogs.lines(Level.WARN, "l" + name)).hasSize(1);
    Hold permit = session.semaphore("s" + name, 1).acquire();
    cluster.pause(TTL.plusSeconds(1));
    assertThatThrownBy(permit::close).hasMessageContaining("s" + name);
  }

  @Test
  void aHeldLockIsKeptForAsLongAsRenewalsAreAnswered() {
    DistributedLock lock = session(TTL).lock("l");
    lock.lock();
    cluster.pass(Duration.ofMinutes(10));
    assertThat(lock.isHeld()).isTrue();
    assertThat(cluster.queue("l/")).hasSize(1);
  }

  @Test
  void anInterruptedThreadTakesAFreeLock() throws Exception {
    DistributedLock lock = session(LONG).lock("l");
    cluster.fallSilent();
    BackgroundCall<Boolean> trying =
        BackgroundCall.start(
            () -> {
              Thread.currentThread().interrupt();
              return lock.tryLock();
            });
    cluster.awaitThat("it has asked", () -> cluster.asked(Kind.COMMIT) == 1);
    cluster.speak();
    assertThat(trying.get()).isTrue();
    assertThat(trying.wasInterrupted()).isTrue();
  }

  @Test
  void anInterruptedWaiterKeepsItsPositionInTheQueue() throws Exception {
    DistributedLock first = session(LONG).lock("l");
    first.lock();
    DistributedLock second = session(LONG).lock("l");
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    BackgroundCall<Long> waiting =
        BackgroundCall.start(
            () -> {
              thread.complete(Thread.currentThread());
              second.lock();
              return second.fencingToken();
            });
    awaitWaiting();
    long position = cluster.queue("l/").get(1).createRevision();
    thread.join().interrupt();
    cluster.awaitThat("it has noticed", () -> !thread.join().isInterrupted());
    first.unlock();
    assertThat(waiting.get()).isEqualTo(position);
    assertThat(waiting.wasInterrupted()).isTrue();
  }
}

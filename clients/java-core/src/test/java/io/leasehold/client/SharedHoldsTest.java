package io.leasehold.client;

import static io.leasehold.client.DistributedLockTest.assertLost;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests read-write locks and semaphores against a fake cluster. */
@Timeout(60)
@ParameterizedClass
@EnumSource(Way.class)
final class SharedHoldsTest {
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration NOW = Duration.ZERO;

  @AutoClose private final SimulatedCluster cluster;
  private final Session session;

  SharedHoldsTest(Way way) {
    cluster = new SimulatedCluster(way);
    session = session();
  }

  private Session session() {
    return Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
  }

  private void awaitWaiters(int count) {
    cluster.awaitThat("all wait", () -> cluster.waiterCount() == count);
  }

  @Test
  void readersShareAndAWriterWaitsForThem() throws Exception {
    DistributedReadWriteLock lock = session.readWriteLock("rw");
    Hold one = lock.read();
    Hold two = session().readWriteLock("rw").read();
    assertThat(lock.tryWrite(NOW)).isEmpty();
    BackgroundCall<Hold> writing = BackgroundCall.start(lock::write);
    awaitWaiters(1);
    two.close();
    awaitWaiters(1);
    assertThat(writing.isDone()).isFalse();
    one.close();
    Hold writer = writing.get();
    assertThat(writer.isHeld()).isTrue();
    assertThat(writer.fencingToken())
        .isGreaterThan(Math.max(one.fencingToken(), two.fencingToken()));
    assertThat(lock.tryRead(NOW)).isEmpty();
    assertThat(lock.tryWrite(NOW)).isEmpty();
    writer.close();
    assertThat(cluster.queue("rw/")).isEmpty();
  }

  @Test
  void aReaderDoesNotWaitForItsOwnReadLock() throws Exception {
    DistributedReadWriteLock lock = session.readWriteLock("rw");
    BackgroundCall<Hold> upgrading =
        BackgroundCall.start(
            () -> {
              Hold reader = lock.read();
              session.readWriteLock("other").write().close();
              assertThatThrownBy(lock::write).hasMessageContaining("release the read lock first");
              reader.close();
              return lock.write();
            });
    assertThat(upgrading.get().isHeld()).isTrue();
  }

  @Test
  void aLimitedWriteWaitsForAReadLockThatWasPassedToAnotherThread() throws Exception {
    DistributedReadWriteLock lock = session.readWriteLock("rw");
    Hold reader = lock.read();
    BackgroundCall<Boolean> worker =
        BackgroundCall.start(
            () -> {
              awaitWaiters(1);
              return reader.release();
            });
    assertThat(lock.tryWrite(TTL)).isPresent();
    assertThat(worker.get()).isTrue();
  }

  @Test
  void aWriterIsNotOvertakenByReadersThatComeLater() throws Exception {
    DistributedReadWriteLock lock = session.readWriteLock("rw");
    Hold early = lock.read();
    BackgroundCall<Hold> writing = BackgroundCall.start(lock::write);
    awaitWaiters(1);
    BackgroundCall<Hold> late = BackgroundCall.start(lock::read);
    awaitWaiters(2);
    early.close();
    Hold writer = writing.get();
    assertThat(late.isDone()).isFalse();
    writer.close();
    assertThat(late.get().fencingToken()).isGreaterThan(writer.fencingToken());
  }

  @Test
  void aWriterThatGivesUpLetsReadersIn() throws Exception {
    DistributedReadWriteLock lock = session.readWriteLock("rw");
    try (Hold early = lock.read()) {
      BackgroundCall<Hold> writing = BackgroundCall.start(lock::write);
      awaitWaiters(1);
      BackgroundCall<Hold> late = BackgroundCall.start(lock::read);
      awaitWaiters(2);
      writing.interrupt();
      InterruptedException unused = writing.failure(InterruptedException.class);
      assertThat(late.get().isHeld()).isTrue();
      assertThat(early.isHeld()).isTrue();
    }
  }

  @Test
  void permitsAreGivenInOrderAndNoMoreThanThereAre() throws Exception {
    DistributedSemaphore semaphore = session.semaphore("s", 2);
    Hold first = semaphore.acquire();
    Hold second = semaphore.acquire();
    assertThat(semaphore.tryAcquire(NOW)).isEmpty();
    List<BackgroundCall<Hold>> waiting = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      waiting.add(BackgroundCall.start(session().semaphore("s", 2)::acquire));
      awaitWaiters(i);
    }
    second.close();
    Hold third = waiting.get(0).get();
    awaitWaiters(2);
    first.close();
    Hold fourth = waiting.get(1).get();
    awaitWaiters(1);
    assertThat(fourth.fencingToken()).isGreaterThan(third.fencingToken());
    assertThat(waiting.get(2).isDone()).isFalse();
    fourth.close();
    assertThat(waiting.get(2).get().isHeld()).isTrue();
  }

  @Test
  void thePermitOfALeaseThatEndsPassesOn() throws Exception {
    Session doomed = session();
    Hold held = doomed.semaphore("s", 1).acquire();
    BackgroundCall<Hold> waiting = BackgroundCall.start(session.semaphore("s", 1)::acquire);
    awaitWaiters(1);
    cluster.member.endLease(doomed.leaseId());
    assertThat(waiting.get().isHeld()).isTrue();
    cluster.pass(TTL);
    assertThat(held.isHeld()).isFalse();
    assertThat(held.remaining()).isZero();
    assertThatThrownBy(held::close).isInstanceOf(LeaseLostException.class);
    assertThatThrownBy(() -> doomed.semaphore("s", 1).acquire())
        .isInstanceOf(LeaseLostException.class);
  }

  @Test
  void lostSessionSendsNoAcquireAfterAnOutage() {
    Session doomed = session();
    cluster.fallSilent();
    cluster.pass(TTL);
    cluster.speak();
    int asked = cluster.asked(Kind.COMMIT);
    assertLost(LossReason.UNREACHABLE, () -> doomed.semaphore("s", 1).acquire());
    assertThat(cluster.asked(Kind.COMMIT)).isEqualTo(asked);
  }

  @Test
  void compactionWhileWaitingForAPermitPreservesQueueOrder() throws Exception {
    DistributedSemaphore semaphore = session.semaphore("s", 2);
    Hold one = semaphore.acquire();
    Hold two = semaphore.acquire();
    BackgroundCall<Hold> waiting = BackgroundCall.start(semaphore::acquire);
    awaitWaiters(1);
    cluster.member.suspend(true);
    one.close();
    cluster.member.put("elsewhere", "x");
    cluster.member.compact();
    cluster.member.suspend(false);
    assertThat(waiting.get().isHeld()).isTrue();
    assertThat(two.isHeld()).isTrue();
  }

  @Test
  void acquireFailsIfTheLeaseIsLostWhileEnqueueing() {
    cluster.after(Kind.COMMIT, () -> cluster.pause(TTL.plusSeconds(1)));
    assertThatThrownBy(() -> session.semaphore("s", 1).acquire())
        .isInstanceOf(LeaseLostException.class);
  }

  @Test
  void workDoesNotStartAfterTheHoldIsLost() throws Exception {
    Hold hold = session.semaphore("s", 1).acquire();
    AtomicBoolean hasBegun = new AtomicBoolean();
    cluster.pause(TTL.plusSeconds(1));
    assertThatThrownBy(() -> hold.runWhileHeld(own -> hasBegun.getAndSet(true)))
        .isInstanceOf(LeaseLostException.class);
    assertThat(hasBegun).isFalse();
  }

  @Test
  void workPausedPastItsHoldFailsWithLeaseLost() throws Exception {
    Hold hold = session.semaphore("s", 1).acquire();
    assertThatThrownBy(
            () ->
                hold.runWhileHeld(
                    own -> {
                      cluster.pause(TTL.plusSeconds(1));
                      return true;
                    }))
        .isInstanceOf(LeaseLostException.class);
  }

  @Test
  void aHoldIsReleasedOnce() throws Exception {
    Optional<Hold> held = session.semaphore("s", 1).tryAcquire(NOW);
    Hold hold = held.orElseThrow();
    assertThat(hold.isHeld()).isTrue();
    assertThat(hold.remaining()).isPositive();
    assertThat(cluster.entry(hold.key().text())).isPresent();
    hold.close();
    int asked = cluster.asked(Kind.COMMIT);
    hold.close();
    assertThat(cluster.asked(Kind.COMMIT)).isEqualTo(asked);
    assertThat(hold.isHeld()).isFalse();
    assertThatThrownBy(() -> hold.runWhileHeld(own -> true))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aReleaseWaitsForAnUnresponsiveClusterNoLongerThanTheHoldLasts() throws Exception {
    Hold hold = session.readWriteLock("rw").write();
    cluster.fallSilent();
    int asked = cluster.asked(Kind.COMMIT);
    BackgroundCall<Boolean> closing = BackgroundCall.run(hold::close);
    cluster.awaitThat("it is asked to", () -> cluster.asked(Kind.COMMIT) == asked + 1);
    cluster.pass(TTL);
    assertThat(closing.get()).isTrue();
  }

  @Test
  void aSemaphoreWithoutPermitsIsRefused() {
    assertThatThrownBy(() -> session.semaphore("s", 0))
        .isInstanceOf(IllegalArgumentException.class);
  }
}

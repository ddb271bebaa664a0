package io.leasehold.client;

import static io.leasehold.client.DistributedLockTest.assertLost;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.SimulatedCluster.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests read-write locks and semaphores against a fake cluster. */
@Timeout(60)
final class SharedHoldsTest {
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration NOW = Duration.ZERO;

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final Session session = session();

  private Session session() {
    return Session.open(cluster, TTL, OnLoss.STAY_LOST);
  }

  private void awaitQueue(String prefix, int size) {
    cluster.awaitThat("all are in the queue", () -> cluster.queue(prefix).size() == size);
  }

  private void awaitWatches(int count) {
    cluster.awaitThat("all wait", () -> cluster.watchCount() == count);
  }

  @Test
  void readersShareAndAWriterWaitsForThem() throws Exception {
    DistributedReadWriteLock lock = session.readWriteLock("rw");
    Hold one = lock.read();
    Hold two = session().readWriteLock("rw").read();
    assertThat(lock.tryWrite(NOW)).isEmpty();
    BackgroundCall<Hold> writing = BackgroundCall.start(lock::write);
    awaitWatches(1);
    two.close();
    awaitWatches(1);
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
  void aWriterIsNotOvertakenByReadersThatComeLater() throws Exception {
    DistributedReadWriteLock lock = session.readWriteLock("rw");
    Hold early = lock.read();
    BackgroundCall<Hold> writing = BackgroundCall.start(lock::write);
    awaitWatches(1);
    BackgroundCall<Hold> late = BackgroundCall.start(lock::read);
    awaitWatches(2);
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
      awaitWatches(1);
      BackgroundCall<Hold> late = BackgroundCall.start(lock::read);
      awaitWatches(2);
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
      awaitWatches(i);
    }
    second.close();
    Hold third = waiting.get(0).get();
    awaitWatches(2);
    first.close();
    Hold fourth = waiting.get(1).get();
    awaitWatches(1);
    assertThat(fourth.fencingToken()).isGreaterThan(third.fencingToken());
    assertThat(waiting.get(2).isDone()).isFalse();
    fourth.close();
    assertThat(waiting.get(2).get().isHeld()).isTrue();
  }

  @Test
  void aWaiterIsNotWokenByLaterWaiters() throws Exception {
    Hold held = session.semaphore("s", 1).acquire();
    DistributedSemaphore semaphore = session.semaphore("s", 2);
    Hold second = semaphore.acquire();
    BackgroundCall<Hold> waiting = BackgroundCall.start(semaphore::acquire);
    awaitWatches(1);
    int reads = cluster.asked(Kind.READ);
    BackgroundCall<Hold> later = BackgroundCall.start(semaphore::acquire);
    awaitQueue("s/", 4);
    awaitWatches(2);
    later.interrupt();
    InterruptedException unused = later.failure(InterruptedException.class);
    cluster.settle();
    assertThat(cluster.asked(Kind.READ)).isEqualTo(reads + 1);
    assertThat(waiting.isDone()).isFalse();
    second.close();
    assertThat(waiting.get().isHeld()).isTrue();
    held.close();
  }

  @Test
  void thePermitOfALeaseThatEndsPassesOn() throws Exception {
    Session doomed = session();
    Hold held = doomed.semaphore("s", 1).acquire();
    BackgroundCall<Hold> waiting = BackgroundCall.start(session.semaphore("s", 1)::acquire);
    awaitWatches(1);
    cluster.endLease(doomed.leaseId());
    assertThat(waiting.get().isHeld()).isTrue();
    cluster.pass(TTL);
    assertThat(held.isHeld()).isFalse();
    assertThat(held.remaining()).isZero();
    held.close();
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
    awaitWatches(1);
    cluster.holdWatches();
    one.close();
    cluster.put("elsewhere", "x");
    cluster.compact();
    cluster.releaseWatches();
    assertThat(waiting.get().isHeld()).isTrue();
    assertThat(two.isHeld()).isTrue();
  }

  @Test
  void lostAcquireResponseDoesNotLeakAPermit() throws Exception {
    DistributedSemaphore semaphore = session.semaphore("s", 1);
    cluster.loseAnswer(Kind.COMMIT);
    assertThatThrownBy(semaphore::acquire).isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.queue("s/")).isEmpty();
    assertThat(semaphore.tryAcquire(NOW)).isPresent();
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
    assertThatThrownBy(() -> hold.runWhileHeld(() -> hasBegun.getAndSet(true)))
        .isInstanceOf(LeaseLostException.class);
    assertThat(hasBegun).isFalse();
  }

  @Test
  void workPausedPastItsHoldFailsWithLeaseLost() throws Exception {
    Hold hold = session.semaphore("s", 1).acquire();
    assertThatThrownBy(
            () ->
                hold.runWhileHeld(
                    () -> {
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
    assertThatThrownBy(() -> hold.runWhileHeld(() -> true))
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

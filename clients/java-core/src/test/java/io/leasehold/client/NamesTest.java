package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests names where one is a prefix of another. */
@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with the cluster
final class NamesTest {
  private static final Duration TTL = Duration.ofMinutes(1);

  @AutoClose
  private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Way.RECIPE);

  private final Session session = session();

  private Session session() {
    return Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
  }

  @Test
  void aLockIsFreeWhileOnesOfLongerNamesAreHeld() throws Exception {
    for (int i = 0; i < 100; i++) {
      session.lock("orders/" + i).lock();
    }
    DistributedLock first = session().lock("orders");
    assertThat(first.tryLock()).isTrue();
    DistributedLock second = session().lock("orders");
    assertThat(BackgroundCall.start(() -> second.tryLock()).get()).isFalse();
    BackgroundCall<Boolean> waiting = BackgroundCall.run(second::lockInterruptibly);
    Bytes key = first.key().orElseThrow();
    cluster.awaitThat("the second waits for the first", () -> cluster.hasWaiterBehind(key));
    first.unlock();
    assertThat(waiting.get()).isTrue();
  }

  @Test
  void aLockOfALongerNameIsFreeWhileTheShorterIsHeld() {
    session.lock("orders").lock();
    assertThat(session().lock("orders/42").tryLock()).isTrue();
  }

  @Test
  void readWriteLocksAndSemaphoresWithNestedNamesAreIndependent() throws Exception {
    Hold inner = session.readWriteLock("rw/read").write();
    Hold outer = session.readWriteLock("rw").tryWrite(Duration.ZERO).orElseThrow();
    assertThat(session.readWriteLock("rw").tryRead(Duration.ZERO)).isEmpty();
    assertThat(inner.isHeld() && outer.isHeld()).isTrue();
    Hold permit = session.semaphore("s/1", 2).acquire();
    Hold other = session.semaphore("s/1", 2).acquire();
    assertThat(session.semaphore("s", 2).tryAcquire(Duration.ZERO)).isPresent();
    assertThat(permit.isHeld() && other.isHeld()).isTrue();
  }

  @Test
  void electionsWithNestedNamesAreIndependent() {
    Hold inner = new TestCandidate(cluster, "e/eu", "inner", TTL).nextTerm();
    Hold outer = new TestCandidate(cluster, "e", "outer", TTL).nextTerm();

    assertThat(inner.isHeld() && outer.isHeld()).isTrue();
    try (LeaderView view = LeaderView.start(cluster.context.observableKeys(), "e", leader -> {})) {
      assertThat(view.leader()).map(Leader::value).contains("outer");
    }
  }
}

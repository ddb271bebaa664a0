package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.SimulatedCluster.Kind;
import io.leasehold.client.SimulatedCluster.Way;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the races between the requests of etcd's recipe, on a cluster without the lock service. */
@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with the cluster
final class RecipeTest {
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Duration SHORT = Duration.ofMillis(50);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(Way.RECIPE);
  private final Session session = session(TTL);

  private Session session(Duration ttl) {
    return Session.open(cluster, ttl, OnLoss.STAY_LOST);
  }

  private static void hold(DistributedLock lock) throws Exception {
    boolean unused = BackgroundCall.run(lock::lockInterruptibly).get();
  }

  private QueueEntry enqueue() throws InterruptedException {
    return new QueueWaiter(session, session.lease(), WaitQueue.of("l"), 0, withdrawn -> {})
        .await(WaitTimeout.endless(cluster.clock()), true);
  }

  private Bytes holdersKey() {
    return cluster.queue("l/").get(0).key();
  }

  private void awaitWaiting() {
    cluster.awaitThat("a waiter watches the holder", () -> cluster.isWatched(holdersKey()));
  }

  private void awaitWaiters(int count) {
    cluster.awaitThat("all wait", () -> cluster.watchCount() == count);
  }

  @Test
  void aQueueEntryWhoseAnswerWasLostBlocksNoWaiter() throws Exception {
    DistributedLock lock = session(TTL).lock("l");
    cluster.loseAnswer(Kind.COMMIT);
    assertThatThrownBy(lock::lock).isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.queue("l/")).isEmpty();
    assertThat(session(TTL).lock("l").tryLock()).isTrue();
  }

  @Test
  void enqueueingAgainReusesTheExistingEntry() throws Exception {
    Bytes key = WaitQueue.of("l").key(session.leaseId(), 0).bytes();
    QueueEntry first = enqueue();
    cluster.put("elsewhere", "x");
    // Writing the key, as a leader does to proclaim, does not change the queue order.
    cluster.put(key.text(), "x");
    QueueEntry again = enqueue();
    assertThat(again.createRevision()).isEqualTo(first.createRevision());
    assertThat(again.isFirst()).isTrue();
  }

  @Test
  void leavingTheQueueDoesNotDeleteARecreatedEntry() throws Exception {
    Bytes key = WaitQueue.of("l").key(session.leaseId(), 0).bytes();
    QueueEntry first = enqueue();
    cluster.delete(key.text());
    QueueEntry later = enqueue();
    boolean unused = first.leave().get(20, TimeUnit.SECONDS);
    assertThat(cluster.entry(key.text())).isPresent();
    boolean unusedEnd = later.leave().get(20, TimeUnit.SECONDS);
    assertThat(cluster.entry(key.text())).isEmpty();
  }

  @Test
  void waiterWhoseLeaseEndsInTheQueueDoesNotAcquire() throws Exception {
    Session holder = session(TTL);
    Session unlucky = session(TTL);
    hold(holder.lock("l"));
    cluster.before(
        Kind.READ,
        () -> {
          cluster.endLease(unlucky.leaseId());
          cluster.endLease(holder.leaseId());
        });
    BackgroundCall<Boolean> waiting = BackgroundCall.run(unlucky.lock("l")::lockInterruptibly);
    assertThat(waiting.failure(LeaseLostException.class)).hasMessageContaining("place in line");
    assertThat(unlucky.lock("l").isHeld()).isFalse();
  }

  @Test
  void releaseBetweenTheReadAndTheWatchIsNotMissed() throws Exception {
    DistributedLock held = session(TTL).lock("l");
    hold(held);
    String key = holdersKey().text();
    cluster.after(Kind.READ, () -> cluster.delete(key));
    DistributedLock next = session(TTL).lock("l");
    hold(next);
    assertThat(next.isHeldInSession()).isTrue();
  }

  @Test
  void compactionWhileWaitingPreservesQueueOrder() throws Exception {
    DistributedLock held = session(TTL).lock("l");
    hold(held);
    long token = cluster.queue("l/").get(0).createRevision();
    DistributedLock next = session(TTL).lock("l");
    BackgroundCall<Long> waiting =
        BackgroundCall.start(
            () -> {
              next.lockInterruptibly();
              return next.fencingToken();
            });
    awaitWaiting();
    cluster.holdWatches();
    cluster.delete(holdersKey().text());
    cluster.put("elsewhere", "x");
    cluster.compact();
    assertThat(waiting.isDone()).isFalse();
    cluster.releaseWatches();
    assertThat(waiting.get()).isGreaterThan(token);
  }

  @Test
  void aWaiterSurvivesAnOutageThatItsLeaseSurvives() throws Exception {
    DistributedLock held = session(LONG).lock("l");
    hold(held);
    DistributedLock next = session(LONG).lock("l");
    cluster.before(Kind.READ, cluster::fallSilent);
    BackgroundCall<Boolean> waiting = BackgroundCall.run(next::lockInterruptibly);
    cluster.awaitThat("it asks", () -> cluster.asked(Kind.READ) == 1);
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT);
    cluster.awaitThat("it asks again", () -> cluster.asked(Kind.READ) == 2);
    cluster.speak();
    awaitWaiting();
    cluster.delete(holdersKey().text());
    assertThat(waiting.get()).isTrue();
  }

  @Test
  void aWaiterIsNotWokenByLaterWaiters() throws Exception {
    Hold held = session.semaphore("s", 1).acquire();
    DistributedSemaphore semaphore = session.semaphore("s", 2);
    Hold second = semaphore.acquire();
    BackgroundCall<Hold> waiting = BackgroundCall.start(semaphore::acquire);
    awaitWaiters(1);
    int reads = cluster.asked(Kind.READ);
    BackgroundCall<Hold> later = BackgroundCall.start(semaphore::acquire);
    awaitWaiters(2);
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
  void lostAcquireResponseDoesNotLeakAPermit() throws Exception {
    DistributedSemaphore semaphore = session.semaphore("s", 1);
    cluster.loseAnswer(Kind.COMMIT);
    assertThatThrownBy(semaphore::acquire).isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.queue("s/")).isEmpty();
    assertThat(semaphore.tryAcquire(Duration.ZERO)).isPresent();
  }

  @Test
  void acquireDuringAnOutageFailsAndLeavesNoLeaseOrEntry() throws Exception {
    cluster.fallSilent();
    assertThat(BackgroundCall.start(() -> LeasedLocks.take(cluster, "l", SHORT, TTL)).get())
        .isEmpty();
    cluster.speak();
    assertThat(cluster.asked(Kind.REVOKE)).isEqualTo(1);
    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void queueEntryIsRemovedAfterATimeout() throws Exception {
    session.lock("l").lock();
    DistributedLock next = session(TTL).lock("l");
    cluster.before(Kind.READ, cluster::fallSilent);
    assertThat(BackgroundCall.start(() -> next.tryLock(SHORT)).get()).isFalse();
    cluster.speak();
    assertThat(cluster.queue("l/")).hasSize(1);
  }
}

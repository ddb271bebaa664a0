package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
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
    return Session.open(cluster.context, ttl, OnLoss.STAY_LOST);
  }

  private static void hold(DistributedLock lock) throws Exception {
    boolean unused = BackgroundCall.run(lock::lockInterruptibly).get();
  }

  private Bytes holdersKey() {
    return cluster.queue("l/").get(0).key();
  }

  private void awaitWaiting() {
    cluster.awaitThat("a waiter watches the holder", () -> cluster.hasWaiterBehind(holdersKey()));
  }

  private void awaitWaiters(int count) {
    cluster.awaitThat("all wait", () -> cluster.watchCount() == count);
  }

  @Test
  void aQueueEntryWhoseAnswerWasLostBlocksNoWaiter() throws Exception {
    DistributedLock lock = session(TTL).lock("l");
    cluster.loseAnswer(Kind.COMMIT);
    cluster.refuse(Kind.COMMIT);
    assertThatThrownBy(lock::lock).isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.queue("l/")).isEmpty();
    assertThat(session(TTL).lock("l").tryLock()).isTrue();
  }

  @Test
  void enqueueingAgainReusesTheExistingEntry() {
    cluster.loseAnswer(Kind.COMMIT);
    session.lock("l").lock();
    assertThat(cluster.queue("l/"))
        .singleElement()
        .extracting(KeyEntry::createRevision, KeyEntry::version)
        .containsExactly(session.lock("l").fencingToken(), 1L);
  }

  @Test
  void aLateReleaseDoesNotDeleteARecreatedEntry() {
    DistributedLock lock = session.lock("l");
    lock.lock();
    CompletableFuture<Request> late = repeatNextCommit();
    lock.unlock();
    lock.lock();
    late.join().serve();
    assertThat(lock.confirmHeld()).isTrue();
  }

  @Test
  void aKeyThatALateAcquireCreatesIsDeleted() {
    CompletableFuture<Request> late = repeatNextCommit();
    session.lock("l").lock();
    session.lock("l").unlock();
    late.join().serve();
    assertThat(cluster.queue("l/")).hasSize(1);
    cluster.pass(Duration.ofSeconds(5));
    assertThat(cluster.queue("l/")).isEmpty();
  }

  private CompletableFuture<Request> repeatNextCommit() {
    CompletableFuture<Request> first = new CompletableFuture<>();
    cluster
        .script(Kind.COMMIT)
        .add(
            request -> {
              first.complete(request);
              request.fail(Status.UNAVAILABLE);
            });
    return first;
  }

  @Test
  void waiterWhoseLeaseEndsInTheQueueDoesNotAcquire() throws Exception {
    Session holder = session(TTL);
    Session unlucky = session(TTL);
    hold(holder.lock("l"));
    cluster.before(
        Kind.READ,
        () -> {
          cluster.member.endLease(unlucky.leaseId());
          cluster.member.endLease(holder.leaseId());
        });
    BackgroundCall<Boolean> waiting = BackgroundCall.run(unlucky.lock("l")::lockInterruptibly);
    assertThat(waiting.failure(LeaseLostException.class))
        .hasMessageContaining("deleted in the queue");
    assertThat(unlucky.lock("l").isHeld()).isFalse();
  }

  @Test
  void releaseBetweenTheReadAndTheWatchIsNotMissed() throws Exception {
    DistributedLock held = session(TTL).lock("l");
    hold(held);
    String key = holdersKey().text();
    cluster.after(Kind.READ, () -> cluster.member.delete(key));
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
    cluster.member.suspend(true);
    cluster.member.delete(holdersKey().text());
    cluster.member.put("elsewhere", "x");
    cluster.member.compact();
    assertThat(waiting.isDone()).isFalse();
    cluster.member.suspend(false);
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
    cluster.pass(Duration.ofSeconds(1));
    cluster.speak();
    awaitWaiting();
    cluster.member.delete(holdersKey().text());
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
    cluster.refuse(Kind.COMMIT);
    assertThatThrownBy(semaphore::acquire).isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.queue("s/")).isEmpty();
    assertThat(semaphore.tryAcquire(Duration.ZERO)).isPresent();
  }

  @Test
  void acquireDuringAnOutageFailsAndLeavesNoLeaseOrEntry() throws Exception {
    cluster.context.connectAllowance().end();
    cluster.fallSilent();
    assertThat(BackgroundCall.start(() -> LeasedLocks.take(cluster.context, "l", SHORT, TTL)).get())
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

package io.leasehold.client;

import static io.leasehold.client.DistributedLockTest.assertLost;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.client.SimulatedCluster.Backup;
import io.leasehold.client.SimulatedCluster.Kind;
import io.leasehold.client.internal.LockTimes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the requests that locks send to the lock service, with unknown outcomes and failover. */
@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with the cluster
final class LockServiceTest {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final Duration LONG = Duration.ofMinutes(10);

  /** After this time without a response the client repeats a request on another member. */
  private static final Duration SILENCE = Duration.ofSeconds(3);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final SimulatedLocks service = cluster.lockService();

  private Session session() {
    return Session.open(cluster, TTL, OnLoss.STAY_LOST);
  }

  private Hold take(String name) throws InterruptedException {
    return LeasedLocks.take(cluster, name, Duration.ZERO, TTL).orElseThrow();
  }

  private CompletableFuture<Optional<Hold>> begin(Duration wait, Duration ttl) {
    CompletableFuture<Optional<Hold>> taking = LeasedLocks.takeAsync(cluster, "l", wait, ttl);
    cluster.settle();
    return taking;
  }

  private static Hold held(CompletableFuture<Optional<Hold>> taking) throws Exception {
    return taking.get(20, TimeUnit.SECONDS).orElseThrow();
  }

  private void awaitRequests(int count) {
    cluster.awaitThat(count + " requests", () -> service.requests().size() == count);
    cluster.settle();
  }

  private List<AcquireRequest> acquires() {
    return service.requests().stream()
        .filter(LockRequest::hasAcquire)
        .map(LockRequest::getAcquire)
        .toList();
  }

  @Test
  void aLockWithItsOwnLeaseTakesTwoRequestsAndNoWatch() throws Exception {
    Hold hold = take("l");
    cluster.pass(TTL.multipliedBy(2));
    assertThat(cluster.watchCount()).isZero();
    assertThat(hold.release()).isTrue();

    assertThat(cluster.hasLease(acquires().get(0).getLease())).isFalse();
    assertThat(Kind.values()).extracting(cluster::asked).containsExactly(0, 0, 0, 2);
  }

  @Test
  void waitsAndHoldsAreRecordedOnce() throws Exception {
    List<String> times = new CopyOnWriteArrayList<>();
    cluster
        .lockTimes()
        .add(
            new LockTimes.Recorder() {
              @Override
              public void waited(long nanos, boolean isAcquired) {
                times.add((isAcquired ? "acquired " : "gave up ") + Duration.ofNanos(nanos));
              }

              @Override
              public void held(long nanos) {
                times.add("held " + Duration.ofNanos(nanos));
              }
            });
    DistributedLock lock = session().lock("l");
    lock.lock();
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);
    cluster.pass(Duration.ofSeconds(2));
    lock.unlock();
    Hold hold = held(waiting);
    assertThat(lock.tryLock()).isFalse();
    hold.close();

    assertThat(times)
        .containsExactly(
            "acquired PT0S", "held PT2S", "acquired PT2S", "gave up PT0S", "held PT0S");
  }

  @Test
  void aTryThatFindsTheLockTakenIsOneRequest() throws Exception {
    cluster.put("l/other", "");

    assertThat(LeasedLocks.take(cluster, "l", Duration.ZERO, TTL)).isEmpty();
    assertThat(session().lock("l").tryLock()).isFalse();

    assertThat(service.requests()).hasSize(2);
    assertThat(cluster.asked(Kind.REVOKE)).isZero();
  }

  @Test
  void concurrentAcquiresShareABatchAndWaitWithoutThreads() throws Exception {
    cluster.put("l/other", "");
    CompletableFuture<Void> busy = new CompletableFuture<>();
    cluster.runOnNetworkThread(busy::join);
    int threads = Thread.activeCount();
    List<CompletableFuture<Optional<Hold>>> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      all.add(LeasedLocks.takeAsync(cluster, "l", LONG, TTL));
    }
    busy.complete(null);
    cluster.settle();

    assertThat(service.batches()).hasSize(1);
    assertThat(Thread.activeCount()).isLessThan(threads + 50);
    cluster.delete("l/other");
    for (CompletableFuture<Optional<Hold>> next : all) {
      held(next).close();
    }
    assertThat(service.requests()).hasSize(200);
    assertThat(service.streamsOpened()).isEqualTo(1);
  }

  @Test
  void aWaiterRenewsItsOwnLease() throws Exception {
    cluster.put("l/other", "");
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);

    cluster.pass(TTL.multipliedBy(3));
    cluster.delete("l/other");

    assertThat(held(waiting).requireHeld()).isPositive();
    assertThat(acquires()).hasSize(1);
  }

  @Test
  void aWaiterWhoseLeaseIsOverByItsOwnClockRejectsTheGrant() {
    cluster.put("l/other", "");
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);

    // The cluster still has the lease; the client's margin for clock drift has begun.
    cluster.pause(TTL.minusMillis(100));
    cluster.delete("l/other");

    assertThat(waiting)
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableThat()
        .withCauseInstanceOf(LeaseLostException.class);
    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void aRepeatedAcquireCountsTheTtlFromItsFirstAttempt() throws Exception {
    service.delayNext();
    CompletableFuture<Optional<Hold>> taking = begin(LONG, TTL);

    cluster.pass(SILENCE);

    assertThat(held(taking).remaining()).isLessThan(TTL.minus(SILENCE));
    assertThat(acquires().get(1).getLease()).isEqualTo(acquires().get(0).getLease());
    assertThat(acquires().get(1).getAttempt()).isGreaterThan(acquires().get(0).getAttempt());
  }

  @Test
  void aLeaseThatAnOutageHasUsedUpIsReplaced() throws Exception {
    service.delayNext();
    CompletableFuture<Optional<Hold>> taking = begin(Duration.ZERO, Duration.ofSeconds(2));

    cluster.pass(SILENCE);

    assertThat(held(taking).requireHeld()).isPositive();
    service.deliverDelayed();
    assertThat(cluster.queue("l/")).hasSize(1);
    assertThat(cluster.hasLease(acquires().get(0).getLease())).isFalse();
  }

  @Test
  void lostAnswersNeitherFailAnAcquireNorMakeAReleaseALoss() {
    DistributedLock lock = session().lock("l");
    cluster.loseAnswer(Kind.COMMIT);
    lock.lock();
    assertThat(cluster.queue("l/")).hasSize(1);

    cluster.loseAnswer(Kind.COMMIT);

    assertThat(lock.release()).isTrue();
    assertThat(service.requests()).hasSize(4);
  }

  @Test
  void anAttemptThatArrivesAfterItsRepeatWasRejectedTakesNothing() throws Exception {
    cluster.put("l/other", "");
    service.delayNext();
    BackgroundCall<Boolean> trying = BackgroundCall.start(session().lock("l")::tryLock);
    awaitRequests(1);
    cluster.pass(SILENCE);
    assertThat(trying.get()).isFalse();

    cluster.delete("l/other");
    service.deliverDelayed();

    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void anAcquireThatArrivesAfterItsCancelTakesNothing() {
    service.delayNext();
    assertThat(begin(LONG, TTL).cancel(false)).isTrue();
    awaitRequests(2);

    service.deliverDelayed();

    assertThat(cluster.queue("l/")).isEmpty();
    assertThat(cluster.hasLease(acquires().get(0).getLease())).isFalse();
  }

  @Test
  void aCancelThatRacesTheGrantPassesTheLockOn() throws Exception {
    cluster.put("l/other", "");
    CompletableFuture<Optional<Hold>> cancelled = begin(LONG, TTL);
    CompletableFuture<Optional<Hold>> next = begin(LONG, TTL);
    cluster.before(Kind.COMMIT, () -> cluster.delete("l/other"));

    assertThat(cancelled.cancel(false)).isTrue();

    assertThat(held(next).isHeld()).isTrue();
    assertThat(cluster.hasLease(acquires().get(0).getLease())).isFalse();
  }

  @Test
  void anAsynchronousWaitEndsOnTimeAndLeavesNothing() {
    cluster.put("l/other", "");
    CompletableFuture<Optional<Hold>> waiting = begin(Duration.ofSeconds(5), TTL);

    cluster.pass(Duration.ofSeconds(5));

    assertThat(waiting).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(Optional.empty());
    cluster.settle();
    assertThat(cluster.queue("l/")).hasSize(1);
    assertThat(cluster.hasLease(acquires().get(0).getLease())).isFalse();
  }

  @Test
  void aWaiterKeepsItsPositionWhenTheStreamBreaks() throws Exception {
    cluster.put("l/other", "");
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);
    long token = cluster.queue("l/").get(1).createRevision();

    service.breakStream();
    awaitRequests(2);
    cluster.delete("l/other");

    assertThat(held(waiting).fencingToken()).isEqualTo(token);
    assertThat(acquires().get(1).getToken()).isEqualTo(token);
  }

  @Test
  void holdsAreFollowedAgainOnTheNextMember() throws Exception {
    Hold kept = take("kept");
    Hold broken = take("broken");
    take("released").close();

    service.leaveMember();
    cluster.settle();
    cluster.delete(broken.key().text());
    cluster.settle();

    assertThat(service.requests()).filteredOn(LockRequest::hasFollow).hasSize(2);
    assertLost(LossReason.REVOKED, broken::requireHeld);
    assertThat(kept.isHeld()).isTrue();
    broken.close();
    assertThat(cluster.hasLease(acquires().get(1).getLease())).isFalse();
  }

  @Test
  void aWaiterWhoseKeyIsDeletedFails() throws Exception {
    cluster.put("l/other", "");
    BackgroundCall<Boolean> waiting = BackgroundCall.run(session().lock("l")::lock);
    awaitRequests(1);

    cluster.delete(cluster.queue("l/").get(1).key().text());

    assertThat(waiting.failure(LeaseLostException.class).reason()).isEqualTo(LossReason.REVOKED);
  }

  @Test
  void overloadDelaysARequestWithoutANewStream() throws Exception {
    service.failNext(Status.UNKNOWN.withDescription("etcdserver: too many requests"));
    CompletableFuture<Optional<Hold>> taking = begin(Duration.ZERO, TTL);
    assertThat(service.requests()).hasSize(1);

    cluster.pass(Duration.ofMillis(100));

    assertThat(held(taking).isHeld()).isTrue();
    assertThat(service.streamsOpened()).isEqualTo(1);
  }

  @Test
  void aWaiterKeepsItsPositionWhenItsRepeatExceedsTheUsersRequestLimit() throws Exception {
    cluster.put("l/other", "");
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);
    service.failNext(
        Status.RESOURCE_EXHAUSTED.withDescription(
            "leasehold: the user sends more requests a second than the limit user-requests allows"));

    service.breakStream();
    awaitRequests(2);
    cluster.pass(Duration.ofMillis(100));
    cluster.delete("l/other");

    assertThat(held(waiting).fencingToken()).isEqualTo(acquires().get(1).getToken());
  }

  @Test
  void aRequestThatMayBeTooLargeStaysOffTheSharedStream() throws Exception {
    assertThat(take("l".repeat(100_000)).release()).isTrue();
    assertThat(service.requests()).isEmpty();
  }

  @Test
  @Timeout(10)
  void aSessionAddsAndRemovesAWaiterInConstantTime() {
    Session session = session();
    var waiters = Stream.generate(() -> session.whenLost(session.lease())).limit(300_000).toList();

    session.close();

    assertThat(waiters).allMatch(CompletableFuture::isDone);
  }

  @Test
  void aClusterWithoutTheServiceIsAskedAgainLaterAndNotForEachLock() throws Exception {
    service.offer(false);
    Hold byRecipe = take("a");
    take("b").close();
    service.offer(true);
    take("b").close();
    assertThat(service.streamsOpened()).isEqualTo(1);

    cluster.pass(Duration.ofSeconds(30));

    assertThat(LeasedLocks.take(cluster, "a", Duration.ZERO, TTL)).isEmpty();
    assertThat(service.requests()).hasSize(1);
    assertThat(byRecipe.release()).isTrue();
  }

  @Test
  void aRequestThatTheClusterVersionRejectsFallsBackToTheRecipe() {
    service.failNext(Status.UNIMPLEMENTED);
    DistributedLock lock = session().lock("l");

    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.release()).isTrue();
    assertThat(lock.tryLock()).isTrue();

    assertThat(service.requests()).hasSize(1);
  }

  @Test
  void holdersAndWaitersContinueWhenTheNextMemberLacksTheService() throws Exception {
    Hold broken = take("broken");
    Hold holder = take("l");
    BackgroundCall<Boolean> waiting = BackgroundCall.run(session().lock("l")::lock);
    awaitRequests(3);

    service.offer(false);
    service.breakStream();
    cluster.awaitThat("the waiter watches", () -> cluster.isWatched(holder.key()));
    cluster.delete(broken.key().text());
    cluster.pass(Duration.ofSeconds(1));

    assertThat(broken.isHeld()).isFalse();
    assertThat(holder.release()).isTrue();
    assertThat(waiting.get()).isTrue();
    assertThat(cluster.hasLease(acquires().get(1).getLease())).isFalse();
  }

  @Test
  void aWaiterWithItsOwnLeaseJoinsAgainAfterARestore() throws Exception {
    cluster.put("l/other", "");
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);

    cluster.restore(cluster.backup(), 1000);
    cluster.delete("l/other");

    assertThat(held(waiting).fencingToken()).isGreaterThan(1000);
    assertThat(cluster.queue("l/")).hasSize(1);
  }

  @Test
  void aSessionReturnsToTheServiceOnceItsRestoredKeysAreDeleted() {
    DistributedLock lock = session().lock("l");
    lock.lock();
    Backup backup = cluster.backup();
    lock.unlock();
    cluster.restore(backup, 1000);
    cluster.settle();

    lock.lock();

    assertThat(lock.fencingToken()).isGreaterThan(1000);
    assertThat(acquires()).hasSize(2);
  }

  @Test
  void closingTheClientWithdrawsAnAcquireThatHasNoAnswerYet() {
    service.delayNext();
    CompletableFuture<Optional<Hold>> taking = begin(LONG, TTL);

    cluster.closeClient();
    service.deliverDelayed();

    assertThat(taking).failsWithin(Duration.ofSeconds(20));
    assertThat(service.requests()).last().matches(LockRequest::hasRelease);
  }
}

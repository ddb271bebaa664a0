package io.leasehold.client;

import static io.leasehold.client.DistributedLockTest.assertLost;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.client.internal.LockTimes;
import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import io.leasehold.client.sim.SimulatedNetwork;
import io.leasehold.core.state.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the requests that locks send to the lock service, with unknown outcomes and failover. */
@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with the cluster
final class LockRequestsTest {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final Duration LONG = Duration.ofMinutes(10);

  /** After this time without a response the client repeats a request on another member. */
  private static final Duration SILENCE = Duration.ofSeconds(3);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final SimulatedNetwork network = cluster.network;
  private final List<Request> delayed = new CopyOnWriteArrayList<>();

  private void delayNext() {
    cluster.script(Kind.COMMIT).add(delayed::add);
  }

  private void deliverDelayed() {
    cluster.settle();
    delayed.forEach(Request::serve);
    cluster.settle();
  }

  private List<LockRequest> requests() {
    return List.copyOf(network.batches).stream()
        .flatMap(batch -> batch.getRequestsList().stream())
        .toList();
  }

  private Session session() {
    return Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
  }

  private Hold take(String name) throws InterruptedException {
    return LeasedLocks.take(cluster.context, name, Duration.ZERO, TTL).orElseThrow();
  }

  private CompletableFuture<Optional<Hold>> begin(Duration wait, Duration ttl) {
    CompletableFuture<Optional<Hold>> taking = cluster.takeAsync("l", wait, ttl);
    cluster.settle();
    return taking;
  }

  private CompletableFuture<?> beginCall() {
    CompletableFuture<?> call =
        new LockedCall(cluster.context, "l", LockOptions.defaults().ttl(TTL))
            .runAsync(hold -> new CompletableFuture<>());
    cluster.settle();
    return call;
  }

  private static Hold held(CompletableFuture<Optional<Hold>> taking) throws Exception {
    return taking.get(20, TimeUnit.SECONDS).orElseThrow();
  }

  private void awaitRequests(int count) {
    cluster.awaitThat(count + " requests", () -> requests().size() == count);
    cluster.settle();
  }

  private List<AcquireRequest> acquires() {
    return requests().stream()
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
    assertThat(List.of(Kind.GRANT, Kind.REVOKE, Kind.READ, Kind.COMMIT))
        .extracting(cluster::asked)
        .containsExactly(0, 0, 0, 2);
  }

  @Test
  void waitsAndHoldsAreRecordedOnce() throws Exception {
    List<String> times = new CopyOnWriteArrayList<>();
    cluster
        .context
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
    cluster.member.occupy("l");

    assertThat(LeasedLocks.take(cluster.context, "l", Duration.ZERO, TTL)).isEmpty();
    assertThat(session().lock("l").tryLock()).isFalse();

    assertThat(requests()).hasSize(2);
    assertThat(cluster.asked(Kind.REVOKE)).isZero();
  }

  @Test
  void concurrentAcquiresShareABatchAndWaitWithoutThreads() throws Exception {
    cluster.member.occupy("l");
    CompletableFuture<Void> busy = new CompletableFuture<>();
    cluster.network.execute(busy::join);
    int threads = Thread.activeCount();
    List<CompletableFuture<Optional<Hold>>> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      all.add(cluster.takeAsync("l", LONG, TTL));
    }
    busy.complete(null);
    cluster.settle();

    assertThat(network.batches).hasSize(1);
    assertThat(Thread.activeCount()).isLessThan(threads + 50);
    cluster.member.delete("l/beef");
    for (CompletableFuture<Optional<Hold>> next : all) {
      held(next).close();
    }
    assertThat(requests()).hasSize(200);
    assertThat(network.lockStreams.get()).isEqualTo(1);
  }

  @Test
  void aWaiterRenewsItsOwnLease() throws Exception {
    cluster.member.occupy("l");
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);

    cluster.pass(TTL.multipliedBy(3));
    cluster.member.delete("l/beef");

    assertThat(held(waiting).requireHeld()).isPositive();
    assertThat(acquires()).hasSize(1);
  }

  @Test
  void aWaiterWhoseLeaseIsOverByItsOwnClockStartsOver() throws Exception {
    cluster.member.occupy("l");
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);

    // The cluster still has the lease; the client's margin for clock drift has begun.
    cluster.pause(TTL.minusMillis(100));
    cluster.member.delete("l/beef");

    assertThat(held(waiting).remaining()).isGreaterThan(TTL.dividedBy(2));
    assertThat(cluster.queue("l/")).hasSize(1);
    assertThat(cluster.hasLease(acquires().get(0).getLease())).isFalse();
  }

  @Test
  void aRepeatedAcquireCountsTheTtlFromItsFirstAttempt() throws Exception {
    delayNext();
    CompletableFuture<Optional<Hold>> taking = begin(LONG, TTL);

    cluster.pass(SILENCE);

    assertThat(held(taking).remaining()).isLessThan(TTL.minus(SILENCE));
    assertThat(acquires().get(1).getLease()).isEqualTo(acquires().get(0).getLease());
    assertThat(acquires().get(1).getAttempt()).isGreaterThan(acquires().get(0).getAttempt());
  }

  @Test
  void aLeaseThatAnOutageHasUsedUpIsReplaced() throws Exception {
    delayNext();
    CompletableFuture<Optional<Hold>> taking = begin(Duration.ZERO, Duration.ofSeconds(2));

    cluster.pass(SILENCE);

    assertThat(held(taking).requireHeld()).isPositive();
    deliverDelayed();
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
    assertThat(requests()).hasSize(4);
  }

  @Test
  void anAttemptThatArrivesAfterItsRepeatWasRejectedTakesNothing() throws Exception {
    cluster.member.occupy("l");
    delayNext();
    BackgroundCall<Boolean> trying = BackgroundCall.start(session().lock("l")::tryLock);
    awaitRequests(1);
    cluster.pass(SILENCE);
    assertThat(trying.get()).isFalse();

    cluster.member.delete("l/beef");
    deliverDelayed();

    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void anAcquireThatArrivesAfterItsCancelTakesNothing() {
    delayNext();
    assertThat(beginCall().cancel(false)).isTrue();
    awaitRequests(2);

    deliverDelayed();

    assertThat(cluster.queue("l/")).isEmpty();
    assertThat(cluster.hasLease(acquires().get(0).getLease())).isFalse();
  }

  @Test
  void aCancelThatRacesTheGrantPassesTheLockOn() throws Exception {
    cluster.member.occupy("l");
    CompletableFuture<?> cancelled = beginCall();
    CompletableFuture<Optional<Hold>> next = begin(LONG, TTL);
    cluster.before(Kind.COMMIT, () -> cluster.member.delete("l/beef"));

    assertThat(cancelled.cancel(false)).isTrue();

    assertThat(held(next).isHeld()).isTrue();
    assertThat(cluster.hasLease(acquires().get(0).getLease())).isFalse();
  }

  @Test
  void anAsynchronousWaitEndsOnTimeAndLeavesNothing() {
    cluster.member.occupy("l");
    CompletableFuture<Optional<Hold>> waiting = begin(Duration.ofSeconds(5), TTL);

    cluster.pass(Duration.ofSeconds(5));

    assertThat(waiting).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(Optional.empty());
    cluster.settle();
    assertThat(cluster.queue("l/")).hasSize(1);
    assertThat(cluster.hasLease(acquires().get(0).getLease())).isFalse();
  }

  @Test
  void aWaiterKeepsItsPositionWhenTheStreamBreaks() throws Exception {
    cluster.member.occupy("l");
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);
    long token = cluster.queue("l/").get(1).createRevision();

    network.breakStreams();
    awaitRequests(2);
    cluster.member.delete("l/beef");

    assertThat(held(waiting).fencingToken()).isEqualTo(token);
    assertThat(acquires().get(1).getToken()).isEqualTo(token);
  }

  @Test
  void holdsAreFollowedAgainOnTheNextMember() throws Exception {
    Hold kept = take("kept");
    Hold broken = take("broken");
    take("released").close();

    network.breakStreams();
    cluster.settle();
    cluster.member.delete(broken.key().text());
    cluster.settle();

    assertThat(requests()).filteredOn(LockRequest::hasFollow).hasSize(2);
    assertLost(LossReason.REVOKED, broken::requireHeld);
    assertThat(kept.isHeld()).isTrue();
    assertLost(LossReason.REVOKED, broken::close);
    assertThat(cluster.hasLease(acquires().get(1).getLease())).isFalse();
  }

  @Test
  void aWaiterWhoseKeyIsDeletedFails() throws Exception {
    cluster.member.occupy("l");
    BackgroundCall<Boolean> waiting = BackgroundCall.run(session().lock("l")::lock);
    awaitRequests(1);

    cluster.member.delete(cluster.queue("l/").get(1).key().text());

    assertThat(waiting.failure(LeaseLostException.class).reason()).isEqualTo(LossReason.REVOKED);
  }

  @Test
  void overloadDelaysARequestWithoutANewStream() throws Exception {
    cluster.fail(Kind.COMMIT, Status.UNKNOWN.withDescription("etcdserver: too many requests"));
    CompletableFuture<Optional<Hold>> taking = begin(Duration.ZERO, TTL);
    assertThat(requests()).hasSize(1);

    cluster.pass(Duration.ofMillis(100));

    assertThat(held(taking).isHeld()).isTrue();
    assertThat(network.lockStreams.get()).isEqualTo(1);
  }

  @Test
  void aWaiterKeepsItsPositionWhenItsRepeatExceedsTheUsersRequestLimit() throws Exception {
    cluster.member.occupy("l");
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);
    cluster.fail(
        Kind.COMMIT,
        Status.RESOURCE_EXHAUSTED.withDescription(
            "leasehold: the user sends more requests a second than the limit user-requests allows"));

    network.breakStreams();
    awaitRequests(2);
    cluster.pass(Duration.ofMillis(100));
    cluster.member.delete("l/beef");

    assertThat(held(waiting).fencingToken()).isEqualTo(acquires().get(1).getToken());
  }

  @Test
  void aRequestThatMayBeTooLargeStaysOffTheSharedStream() throws Exception {
    assertThat(take("l".repeat(100_000)).release()).isTrue();
    assertThat(requests()).isEmpty();
  }

  @Test
  @Timeout(10)
  void aSessionAddsAndRemovesAWaiterInConstantTime() {
    Session session = session();
    var waiters =
        Stream.generate(() -> session.lease().orElseThrow().whenLost()).limit(300_000).toList();

    session.close();

    assertThat(waiters).allMatch(CompletableFuture::isDone);
  }

  @Test
  void aClusterWithoutTheServiceIsAskedAgainLaterAndNotForEachLock() throws Exception {
    network.hasLockService = false;
    Hold byRecipe = take("a");
    take("b").close();
    network.hasLockService = true;
    take("b").close();
    assertThat(network.lockStreams.get()).isEqualTo(1);

    cluster.pass(Duration.ofSeconds(30));

    assertThat(LeasedLocks.take(cluster.context, "a", Duration.ZERO, TTL)).isEmpty();
    assertThat(requests()).hasSize(1);
    assertThat(byRecipe.release()).isTrue();
  }

  @Test
  void anInvalidRequestFailsAndIsNotRepeatedByTheRecipe() {
    String reason = "leasehold: invalid lock request: the name is empty";
    cluster.fail(Kind.COMMIT, Status.INVALID_ARGUMENT.withDescription(reason));

    assertThatThrownBy(() -> take("l")).isInstanceOf(RefusedException.class).hasMessage(reason);

    assertThat(cluster.queue("l/")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "RESOURCE_EXHAUSTED, leasehold: a limit is reached",
    "PERMISSION_DENIED, HTTP status code 403"
  })
  void aRefusedStreamFailsItsLockAndTheNextLockUsesTheService(Status.Code code, String reason)
      throws Exception {
    network.lockStreamRefusal = code.toStatus().withDescription(reason);

    assertThatThrownBy(() -> take("l")).isInstanceOf(RefusedException.class).hasMessage(reason);
    assertThat(cluster.queue("l/")).isEmpty();

    network.lockStreamRefusal = Status.OK;
    Hold hold = take("l");
    cluster.member.handOver("l", "deploy", Duration.ZERO);
    assertThat(hold.handOverRequested()).succeedsWithin(Duration.ofSeconds(20));
  }

  /**
   * A cluster that was restored from etcd by the former release does so while it lacks a member.
   */
  @Test
  void aMemberThatCannotServeLocksYetIsUsedByTheRecipe() throws Exception {
    network.lockStreamRefusal =
        Status.UNIMPLEMENTED.withDescription(
            "leasehold: the service Locks needs all members to run this release");

    assertThat(take("l").release()).isTrue();
  }

  @Test
  void holdersAndWaitersContinueWhenTheNextMemberLacksTheService() throws Exception {
    Hold broken = take("broken");
    Hold holder = take("l");
    BackgroundCall<Boolean> waiting = BackgroundCall.run(session().lock("l")::lock);
    awaitRequests(3);

    network.hasLockService = false;
    network.breakStreams();
    cluster.awaitThat("the waiter watches", () -> cluster.hasWaiterBehind(holder.key()));
    cluster.member.delete(broken.key().text());
    cluster.pass(Duration.ofSeconds(1));

    assertThat(broken.isHeld()).isFalse();
    assertThat(holder.release()).isTrue();
    assertThat(waiting.get()).isTrue();
    assertThat(cluster.hasLease(acquires().get(1).getLease())).isFalse();
  }

  @Test
  void aWaiterWithItsOwnLeaseJoinsAgainAfterARestore() throws Exception {
    cluster.member.occupy("l");
    CompletableFuture<Optional<Hold>> waiting = begin(LONG, TTL);

    cluster.restore(cluster.member.backup(), 1000);
    cluster.member.delete("l/beef");

    assertThat(held(waiting).fencingToken()).isGreaterThan(1000);
    assertThat(cluster.queue("l/")).hasSize(1);
  }

  @Test
  void aSessionReturnsToTheServiceOnceItsRestoredKeysAreDeleted() {
    DistributedLock lock = session().lock("l");
    lock.lock();
    MemoryStore backup = cluster.member.backup();
    lock.unlock();
    cluster.restore(backup, 1000);
    cluster.settle();

    lock.lock();

    assertThat(lock.fencingToken()).isGreaterThan(1000);
    assertThat(acquires()).hasSize(2);
  }

  @Test
  void closingTheClientWithdrawsAnAcquireThatHasNoAnswerYet() {
    delayNext();
    CompletableFuture<Optional<Hold>> taking = begin(LONG, TTL);

    cluster.client.close();
    deliverDelayed();

    assertThat(taking).failsWithin(Duration.ofSeconds(20));
    assertThat(requests()).last().matches(LockRequest::hasRelease);
  }

  @Test
  void aBurstOfAsynchronousWorkThatBlocksBrieflySharesThreads() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    network.setReady(false);
    var calls =
        IntStream.range(0, 3000)
            .mapToObj(
                i ->
                    new LockedCall(cluster.context, "l" + i, LockOptions.defaults().ttl(TTL))
                        .runAsync(
                            hold -> {
                              threads.add(Thread.currentThread());
                              // Blocks until the network thread has done what is queued.
                              CompletableFuture.runAsync(() -> {}, network).join();
                              return CompletableFuture.completedFuture(true);
                            }))
            .toList();
    network.setReady(true);
    assertThat(calls).allSatisfy(call -> assertThat(call).succeedsWithin(Duration.ofSeconds(20)));
    assertThat(threads.size()).isLessThan(200);
  }

  @Test
  void asynchronousWorkThatBlocksDoesNotStopLaterWork() {
    CountDownLatch begun = new CountDownLatch(200);
    network.setReady(false);
    for (int i = 0; i < 200; i++) {
      var unused =
          new LockedCall(cluster.context, "l" + i, LockOptions.defaults().ttl(TTL))
              .runAsync(
                  hold -> {
                    begun.countDown();
                    return CompletableFuture.completedFuture(BackgroundCall.await(begun, TTL));
                  });
    }
    network.setReady(true);
    cluster.passUntil("all have begun", () -> begun.getCount() == 0);
  }
}

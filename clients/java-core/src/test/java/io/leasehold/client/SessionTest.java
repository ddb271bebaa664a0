package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.internal.lock.OwnedLease;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;

/** Tests sessions against a fake cluster. */
@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // what is locked here ends with the cluster
final class SessionTest {
  private static final Duration TTL = Duration.ofSeconds(6);
  private static final Duration REAL_WAIT_MAX = Duration.ofSeconds(20);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();

  @Test
  void stayLostSessionGetsNoNewLease() {
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    List<LeaseEvent> heard = new CopyOnWriteArrayList<>();
    session.addListener(heard::add);
    cluster.member.endLease(session.leaseId());
    cluster.pass(TTL);
    assertThat(session.state()).isEqualTo(LeaseState.LOST);
    assertThat(session.lossReason()).contains(LossReason.REVOKED);
    assertThat(heard).containsExactly(new LeaseEvent.Lost(session.leaseId(), LossReason.REVOKED));
    assertThat(cluster.asked(Kind.GRANT)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 7})
  void theTimeToConnectDoesNotUseUpTheFirstLease(int secondsToConnect) {
    cluster.before(Kind.GRANT, () -> cluster.pause(Duration.ofSeconds(secondsToConnect)));

    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);

    assertThat(session.remaining()).isGreaterThan(TTL.minusSeconds(1));
    assertThat(session.lock("l").tryLock()).isTrue();
  }

  @Test
  void sessionGetsANewLeaseRightAfterAnOutage() {
    Session session = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW);
    List<LeaseEvent> heard = new CopyOnWriteArrayList<>();
    session.addListener(heard::add);
    long before = session.leaseId();
    cluster.fallSilent();
    cluster.pass(Duration.ofMinutes(1));
    assertThat(session.state()).isEqualTo(LeaseState.LOST);
    assertThat(session.leaseId()).isEqualTo(before);
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    assertThat(session.state()).isEqualTo(LeaseState.ALIVE);
    assertThat(session.leaseId()).isNotEqualTo(before);
    assertThat(heard).hasSize(3);
    assertThat(heard.get(0)).isInstanceOf(LeaseEvent.AtRisk.class);
    assertThat(heard.get(1)).isEqualTo(new LeaseEvent.Lost(before, LossReason.UNREACHABLE));
    assertThat(heard.get(2)).isEqualTo(new LeaseEvent.Granted(session.leaseId()));
  }

  @Test
  void aLeaseThatIsGrantedToAClosedSessionIsRevoked() {
    Session session = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW);
    long first = session.leaseId();
    cluster.member.endLease(first);
    cluster.before(Kind.GRANT, cluster::fallSilent);
    cluster.pass(TTL.dividedBy(2));
    assertThat(cluster.asked(Kind.GRANT)).isEqualTo(2);
    session.close();
    cluster.speak();
    cluster.settle();
    assertThat(cluster.asked(Kind.REVOKE)).isEqualTo(1);
    assertThat(cluster.hasLease(first + 1)).isFalse();
    cluster.pass(Duration.ofMinutes(1));
    assertThat(cluster.asked(Kind.GRANT)).isEqualTo(2);
  }

  @Test
  void closeRevokesTheLeaseAndNotifiesListeners() {
    Session session = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW);
    List<LeaseEvent> heard = new CopyOnWriteArrayList<>();
    session.addListener(heard::add);
    session.close();
    session.close();
    cluster.settle();
    assertThat(cluster.hasLease(session.leaseId())).isFalse();
    assertThat(cluster.asked(Kind.REVOKE)).isEqualTo(1);
    assertThat(heard).containsExactly(new LeaseEvent.Lost(session.leaseId(), LossReason.CLOSED));
    assertThat(session.remaining()).isZero();
  }

  @Test
  void aClientThatIsClosedFirstRevokesWhatItsSessionsHold() throws Exception {
    Session session = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW);
    boolean unused = BackgroundCall.run(session.lock("l")::lockInterruptibly).get();
    cluster.client.close();
    assertThat(cluster.hasLease(session.leaseId())).isFalse();
    assertThat(cluster.queue("l/")).isEmpty();
    assertThat(session.lossReason()).contains(LossReason.CLOSED);
    session.close();
    assertThat(cluster.asked(Kind.REVOKE)).isEqualTo(1);
  }

  @Test
  void anInterruptedThreadClosesItsSessionAndStaysInterrupted() throws Exception {
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    cluster.before(Kind.REVOKE, cluster::fallSilent);
    BackgroundCall<String> working =
        BackgroundCall.start(
            () -> {
              try (session) {
                Thread.currentThread().interrupt();
                return "result";
              }
            });
    assertThat(working.get()).isEqualTo("result");
    assertThat(working.wasInterrupted()).isTrue();
    cluster.speak();
    assertThat(cluster.hasLease(session.leaseId())).isFalse();
  }

  /** The next holder would begin beside it otherwise. */
  @Test
  void aLeaseIsRevokedWhenTheWorkUnderItHasStopped() throws Exception {
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    SlowStop slow = new SlowStop();
    BackgroundCall<Boolean> working =
        BackgroundCall.run(() -> session.lock("l").runWhileHeld(own -> slow.work()));
    slow.awaitBegin();
    slow.expectNext(cluster, Kind.REVOKE);
    session.close();
    slow.assertRequestWaited();
    assertThat(working.failure(LeaseLostException.class).reason()).isEqualTo(LossReason.CLOSED);
  }

  @Test
  void leaseLossAndRecoveryAreLogged() {
    Session session = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW);
    int warnings = RecordedLogs.lines(Level.WARN, "lease " + hex(session)).size();
    long lost = session.leaseId();
    cluster.member.endLease(lost);
    cluster.pass(TTL);
    assertThat(RecordedLogs.lines(Level.WARN, "lease " + Long.toHexString(lost)))
        .hasSize(warnings + 1);
    assertThat(RecordedLogs.lines(Level.INFO, "has " + hex(session))).isNotEmpty();
  }

  private static String hex(Session session) {
    return Long.toHexString(session.leaseId());
  }

  @Test
  void aSessionMayBeginBeforeTheCluster() {
    cluster.fallSilent();
    Session session = Session.start(cluster.context, TTL);
    List<LeaseEvent> heard = new CopyOnWriteArrayList<>();
    session.addListener(heard::add);
    assertThat(session.state()).isEqualTo(LeaseState.LOST);
    assertThat(session.lossReason()).contains(LossReason.UNREACHABLE);
    assertThatThrownBy(() -> session.lock("l").tryLock()).isInstanceOf(LeaseLostException.class);
    cluster.pass(Duration.ofMinutes(1));
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    assertThat(session.state()).isEqualTo(LeaseState.ALIVE);
    assertThat(heard).containsExactly(new LeaseEvent.Granted(session.leaseId()));
    assertThat(session.lock("l").tryLock()).isTrue();
    session.close();
    assertThat(cluster.queue("l/")).isEmpty();
  }

  @Test
  void tryLockThroughOutagesSurvivesALeaseLoss() throws Exception {
    Session session = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW);
    DistributedLock lock = session.lock("l");
    cluster.fallSilent();
    cluster.pass(Duration.ofMinutes(1));
    assertThat(session.awaitLease(Duration.ZERO)).isFalse();
    BackgroundCall<Boolean> taking =
        BackgroundCall.start(
            () -> lock.tryLockThroughOutages(Duration.ofHours(1)) && lock.release());
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    assertThat(taking.get()).isTrue();
    assertThat(session.awaitLease(Duration.ZERO)).isTrue();
  }

  @Test
  void aHolderThatLostTheLockFailsWithoutWaitingForAnotherLease() throws Exception {
    Session session = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW);
    DistributedLock lock = session.lock("l");
    assertThat(lock.tryLockThroughOutages(Duration.ZERO)).isTrue();
    assertThat(lock.tryLockThroughOutages(Duration.ofHours(1))).isTrue();
    assertThat(lock.release()).isTrue();
    cluster.member.endLease(session.leaseId());
    cluster.pass(TTL);
    assertThat(session.awaitLease(Duration.ZERO)).isTrue();
    assertThatThrownBy(() -> lock.tryLockThroughOutages(Duration.ofHours(1)))
        .isInstanceOf(LeaseLostException.class);
    assertThat(lock.release()).isFalse();
    assertThat(lock.tryLockThroughOutages(Duration.ofHours(1))).isTrue();
  }

  @Test
  void noCallerWaitsForALeaseThatWillNeverBeGranted() throws Exception {
    cluster.fallSilent();
    Session session = Session.start(cluster.context, TTL);
    BackgroundCall<Boolean> waiting =
        BackgroundCall.start(() -> session.awaitLease(Duration.ofDays(1)));
    session.close();
    assertThat(waiting.failure(LeaseLostException.class)).hasMessageContaining("no lease");
  }

  @Test
  void aSessionThatNeverHadALeaseIsClosed() {
    cluster.fallSilent();
    Session session = Session.start(cluster.context, TTL);
    session.close();
    cluster.speak();
    cluster.pass(Duration.ofMinutes(1));
    assertThat(session.state()).isEqualTo(LeaseState.LOST);
    assertThat(cluster.asked(Kind.GRANT)).isEqualTo(1);
    assertThat(cluster.asked(Kind.REVOKE)).isEqualTo(1);
  }

  @Test
  void slowListenerMayMissRenewalsButNotALoss() {
    Queue<Runnable> late = new ConcurrentLinkedQueue<>();
    cluster.tellOfLeasesOn(late::add);
    Session session = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW);
    List<LeaseEvent> heard = new CopyOnWriteArrayList<>();
    session.addListener(heard::add);
    long lost = session.leaseId();
    cluster.member.endLease(lost);
    // Two thousand renewals of the next lease.
    cluster.pass(Duration.ofHours(1));
    late.forEach(Runnable::run);
    assertThat(heard).contains(new LeaseEvent.Lost(lost, LossReason.REVOKED));
  }

  @Test
  void rejectedGrantLogsOneWarning() {
    cluster.refuse(Kind.GRANT);
    cluster.refuse(Kind.GRANT);
    Session session = Session.start(cluster.context, TTL);
    cluster.pass(Duration.ofSeconds(2));
    assertThat(session.state()).isEqualTo(LeaseState.ALIVE);
    assertThat(RecordedLogs.lines(Level.WARN, "refuses a lease to a session")).hasSize(1);
    assertThat(RecordedLogs.lines(Level.INFO, "refuses a lease to a session")).hasSize(1);
  }

  /** Nothing else would revoke its lease. */
  @Test
  void aSessionThatOpensWhileItsClientClosesIsClosed() {
    // The close waits for this, as for another session's revoke.
    CompletableFuture<Void> revoked = new CompletableFuture<>();
    cluster.context.leasing().sessions().add(() -> revoked);
    cluster.after(
        Kind.GRANT,
        () -> {
          var unused = BackgroundCall.run(cluster.client::close);
          cluster.awaitThat("it closes", cluster.context::isClosed);
        });
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    assertThat(session.state()).isEqualTo(LeaseState.LOST);
    assertThat(cluster.hasLease(session.leaseId())).isFalse();
  }

  /** The cluster knows that a lease is gone before its holder does. */
  @Test
  void lockRetriesBackOffWhileTheLeaseIsGone() throws Exception {
    Session session = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW);
    DistributedLock lock = session.lock("l");
    cluster.member.endLease(session.leaseId());
    BackgroundCall<Boolean> taking =
        BackgroundCall.start(
            () -> lock.tryLockThroughOutages(Duration.ofHours(1)) && lock.release());
    BackgroundCall<Boolean> trying =
        BackgroundCall.start(() -> session.lock("now").tryLockThroughOutages(Duration.ZERO));
    cluster.awaitThat("both have asked", () -> cluster.asked(Kind.COMMIT) >= 2);
    // Long enough for hundreds of requests.
    assertThat(BackgroundCall.await(new CountDownLatch(1), Duration.ofMillis(300))).isFalse();
    assertThat(cluster.asked(Kind.COMMIT)).isLessThan(10);
    cluster.pass(TTL);
    assertThat(taking.get()).isTrue();
    // There may be no lease in time, and that is no failure.
    assertThat(trying.get()).isNotNull();
  }

  @Test
  void aRemovedListenerReceivesNoMoreEvents() {
    Session session = Session.open(cluster.context, TTL, OnLoss.GRANT_ANEW);
    List<LeaseEvent> heard = new CopyOnWriteArrayList<>();
    LeaseListener listener = heard::add;
    session.addListener(listener);
    assertThat(session.removeListener(listener)).isTrue();
    assertThat(session.removeListener(listener)).isFalse();
    session.close();
    cluster.settle();
    assertThat(heard).isEmpty();
  }

  @Test
  void lossCompletesTheLostFutures() throws Exception {
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    Hold permit = session.semaphore("s", 2).acquire();
    Hold other = session.semaphore("s", 2).acquire();
    CompletableFuture<LossReason> lost = session.lost();
    CompletableFuture<LossReason> permitLost = permit.lost();
    CompletableFuture<LossReason> otherLost = other.lost();
    assertThat(permitLost).isNotDone();
    permit.close();
    assertThat(permitLost).succeedsWithin(REAL_WAIT_MAX).isEqualTo(LossReason.CLOSED);
    assertThat(lost).isNotDone();
    cluster.member.endLease(session.leaseId());
    cluster.pass(TTL);
    assertThat(lost).succeedsWithin(REAL_WAIT_MAX).isEqualTo(LossReason.REVOKED);
    assertThat(otherLost).succeedsWithin(REAL_WAIT_MAX).isEqualTo(LossReason.REVOKED);
  }

  @Test
  void namesOfLocksAreForgottenUnlessTheyAreHeld() {
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    session.lock("held").lock();
    for (int i = 0; i < 10_000; i++) {
      assertThat(session.lock("message-group-" + i).isHeld()).isFalse();
    }
    cluster.awaitThat(
        "names are forgotten",
        () -> {
          System.gc();
          return !session.lock("another").isHeld() && session.locks().size() < 10;
        });
    assertThat(session.lock("held").isHeldByCurrentThread()).isTrue();
    session.lock("held").unlock();
  }

  @Test
  void closingALostSessionSendsNoRequest() {
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    cluster.pause(TTL);
    session.close();
    assertThat(cluster.asked(Kind.REVOKE)).isZero();
  }

  @Test
  void closingDoesNotFailBecauseTheLeaseIsGone() {
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    cluster.member.endLease(session.leaseId());
    session.close();
    assertThat(session.state()).isEqualTo(LeaseState.LOST);
  }

  /** Each partition is one piece of work, and asks at its end whether it was the last. */
  @Test
  void closingLooksAtEachPieceOfWorkAFewTimesOnly() {
    OwnedLease lease = Session.open(cluster.context, TTL, OnLoss.STAY_LOST).lease().orElseThrow();
    AtomicInteger looks = new AtomicInteger();
    List<CompletableFuture<Void>> all =
        Stream.generate(CompletableFuture<Void>::new).limit(3000).toList();
    all.forEach(work -> lease.work().add(work, thread -> looks.incrementAndGet() < 0));
    CompletableFuture<Void> revoked = lease.end();
    for (CompletableFuture<Void> work : all) {
      assertThat(lease.isWorking()).isTrue();
      work.complete(null);
    }
    assertThat(revoked).succeedsWithin(REAL_WAIT_MAX);
    assertThat(looks).hasValueLessThan(3 * all.size());
  }
}

package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.ElectionEvent.AtRisk;
import io.leasehold.client.ElectionEvent.Deposed;
import io.leasehold.client.ElectionEvent.Elected;
import io.leasehold.client.ElectionEvent.Recovered;
import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests election candidates against a fake cluster. */
@Timeout(60)
@ParameterizedClass
@EnumSource(Way.class)
final class LeaderElectionTest {
  private static final Duration TTL = Duration.ofSeconds(6);

  @AutoClose private final SimulatedCluster cluster;
  private final List<ElectionEvent> heard = new CopyOnWriteArrayList<>();

  LeaderElectionTest(Way way) {
    cluster = new SimulatedCluster(way);
  }

  private LeaderElection candidate(String value, ElectionListener listener) {
    return LeaderElection.start(cluster.core, "e", Bytes.of(value), TTL, Priority.NONE, listener);
  }

  private LeaderElection leader() {
    LeaderElection leader = candidate("me", heard::add);
    cluster.awaitThat("it leads", leader::isLeader);
    return leader;
  }

  private void awaitEvents(int count) {
    cluster.awaitThat("it is told", () -> heard.size() >= count);
  }

  @Test
  void resignedLeaderCampaignsAgainAtTheEndOfTheQueue() {
    LeaderElection first = leader();
    long token = first.fencingToken();
    LeaderElection second = candidate("other", event -> {});
    cluster.awaitThat("both stand", () -> cluster.queue("e/").size() == 2);
    first.resign();
    cluster.awaitThat("the other leads", second::isLeader);
    assertThat(first.isLeader()).isFalse();
    assertThat(second.fencingToken()).isGreaterThan(token);
    assertThatThrownBy(first::fencingToken).isInstanceOf(IllegalStateException.class);
    cluster.awaitThat("the first stands again", () -> cluster.queue("e/").size() == 2);
    second.close();
    cluster.awaitThat("the first leads again", first::isLeader);
    awaitEvents(3);
    assertThat(heard)
        .containsExactly(
            new Elected(token), new Deposed("resigned"), new Elected(first.fencingToken()));
    first.close();
    assertThat(cluster.queue("e/")).isEmpty();
  }

  @Test
  void theClusterSaysWhetherACandidateLeads() {
    LeaderElection leader = leader();
    assertThat(leader.confirmLeader()).isTrue();
    cluster.member.suspend(true);
    cluster.member.endLease(cluster.queue("e/").get(0).leaseId());
    assertThat(leader.confirmLeader()).isFalse();
    leader.close();
  }

  @Test
  void leaderWhoseLeaseEndsIsDeposedAndCampaignsAgain() {
    LeaderElection leader = leader();
    long token = leader.fencingToken();
    cluster.member.endLease(cluster.queue("e/").get(0).leaseId());
    cluster.pass(TTL);
    awaitEvents(3);
    assertThat(heard.get(1)).isEqualTo(new Deposed("the lease was lost: REVOKED"));
    assertThat(leader.fencingToken()).isGreaterThan(token);
    leader.close();
  }

  @Test
  void aLeaderIsNotifiedOfRiskAndLossWhenTheClusterIsUnresponsive() {
    LeaderElection leader = leader();
    cluster.fallSilent();
    cluster.pass(Duration.ofMillis(4500));
    awaitEvents(2);
    assertThat(heard.get(1)).isInstanceOf(AtRisk.class);
    assertThat(leader.isLeader()).isTrue();
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    awaitEvents(3);
    assertThat(heard.get(2)).isEqualTo(new Recovered());
    cluster.fallSilent();
    cluster.pass(TTL);
    assertThat(leader.isLeader()).isFalse();
    awaitEvents(5);
    assertThat(heard.get(4)).isEqualTo(new Deposed("the lease was lost: UNREACHABLE"));
    cluster.speak();
    leader.close();
  }

  @Test
  void resignDuringAnOutageCompletesWhenTheLeaseIsLost() {
    LeaderElection leader = leader();
    int grants = cluster.asked(Kind.GRANT);
    int commits = cluster.asked(Kind.COMMIT);
    cluster.fallSilent();
    leader.resign();
    cluster.awaitThat("it leaves", () -> cluster.asked(Kind.COMMIT) == commits + 1);
    cluster.pass(TTL);
    // The request that is not answered has four seconds yet.
    cluster.awaitThat("it stands again", () -> cluster.asked(Kind.GRANT) == grants + 1);
    cluster.speak();
    cluster.awaitThat("it leads again", leader::isLeader);
    leader.close();
  }

  @Test
  void leaderPausedPastItsTtlIsNoLongerLeader() {
    LeaderElection leader = leader();
    cluster.pause(TTL);
    assertThat(leader.isLeader()).isFalse();
    leader.close();
  }

  @Test
  void closingAWaitingCandidateRemovesItsQueueEntry() {
    LeaderElection leader = leader();
    LeaderElection waiting = candidate("other", event -> {});
    Bytes key = cluster.queue("e/").get(0).key();
    cluster.awaitThat("it waits", () -> cluster.hasWaiterBehind(key));
    waiting.close();
    assertThat(cluster.queue("e/")).hasSize(1);
    assertThat(leader.isLeader()).isTrue();
    leader.close();
  }

  @Test
  void closingALeaderEmitsDeposed() {
    LeaderElection leader = leader();
    leader.close();
    leader.close();
    awaitEvents(2);
    assertThat(heard.get(1)).isEqualTo(new Deposed("closed"));
    assertThat(cluster.queue("e/")).isEmpty();
  }

  /** Two would work at once if the key were deleted while the listener stops its work. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theKeyIsDeletedWhenTheListenerHasStoppedItsWork(boolean isClosed) throws Exception {
    SlowStop slow = new SlowStop();
    LeaderElection leader =
        candidate(
            "me",
            event -> {
              if (event instanceof Deposed) {
                slow.stop();
              }
            });
    cluster.awaitThat("it leads", leader::isLeader);
    slow.expectNext(cluster, Kind.COMMIT);
    if (isClosed) {
      leader.close();
    } else {
      leader.resign();
    }
    slow.assertRequestWaited();
    leader.close();
  }

  /** Otherwise the listener would never be notified to stop its work. */
  @Test
  void leaderIsDeposedEvenIfCloseIsInterrupted() {
    LeaderElection leader = leader();
    // The release needs the cluster's monitor, so the close cannot end by itself.
    synchronized (cluster) {
      BackgroundCall<Boolean> closing = BackgroundCall.run(leader::close);
      while (!closing.isDone()) {
        closing.interrupt();
        Thread.onSpinWait();
      }
    }
    awaitEvents(2);
    assertThat(heard.get(1)).isEqualTo(new Deposed("closed"));
  }

  @Test
  void aThreadThatIsInterruptedAlreadyWaitsUntilTheLeaderHasStopped() {
    LeaderElection leader = leader();
    Thread.currentThread().interrupt();
    leader.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(cluster.queue("e/")).isEmpty();
  }

  @Test
  void workThatClosesItsElectionLetsTheListenerStopBeforeTheKeyIsDeleted() throws Exception {
    SlowStop slow = new SlowStop();
    LeaderElection leader =
        candidate(
            "me",
            event -> {
              if (event instanceof Deposed) {
                slow.stop();
              }
            });
    assertThat(leader.awaitLeadership(Duration.ofMinutes(1))).isTrue();
    Hold term = leader.leadership().orElseThrow();
    slow.expectNext(cluster, Kind.COMMIT);
    BackgroundCall<Boolean> working =
        BackgroundCall.run(
            () ->
                term.runWhileHeld(
                    own -> {
                      leader.close();
                      return true;
                    }));
    slow.assertRequestWaited();
    assertThat(working.failure(LeaseLostException.class)).isNotNull();
  }

  @Test
  void aCandidateThatCouldNotResignCanBeClosedWhileItWaits() throws Exception {
    // A lease that outlives the request by which its key is deleted.
    Duration ttl = Duration.ofMinutes(10);
    LeaderElection first =
        LeaderElection.start(cluster.core, "e", Bytes.of("me"), ttl, Priority.NONE, heard::add);
    cluster.awaitThat("it leads", first::isLeader);
    LeaderElection second =
        LeaderElection.start(cluster.core, "e", Bytes.of("other"), ttl, Priority.NONE, event -> {});
    cluster.awaitThat("both stand", () -> cluster.queue("e/").size() == 2);
    int commits = cluster.asked(Kind.COMMIT);
    cluster.fallSilent();
    first.resign();
    cluster.awaitThat("it leaves", () -> cluster.asked(Kind.COMMIT) == commits + 1);
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT);
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    cluster.awaitThat("the other leads", second::isLeader);
    Bytes key = second.leadership().orElseThrow().key();
    cluster.awaitThat("the first waits", () -> cluster.hasWaiterBehind(key));
    assertThat(BackgroundCall.run(first::close).get()).isTrue();
    assertThat(cluster.queue("e/")).hasSize(1);
    second.close();
  }

  @Test
  void hangingListenerDelaysTheNextLeaderByAtMostOneTtl() {
    CountDownLatch never = new CountDownLatch(1);
    LeaderElection first =
        candidate(
            "me",
            event -> {
              if (event instanceof Deposed) {
                boolean unused = BackgroundCall.await(never, Duration.ofSeconds(60));
              }
            });
    cluster.awaitThat("it leads", first::isLeader);
    LeaderElection second = candidate("other", event -> {});
    cluster.awaitThat("both stand", () -> cluster.queue("e/").size() == 2);
    first.resign();
    while (!second.isLeader()) {
      cluster.pass(Duration.ofSeconds(1));
    }
    assertThat(first.isLeader()).isFalse();
    never.countDown();
    first.close();
    second.close();
  }

  @Test
  void aCandidateWithoutATtlIsRefusedAtOnce() {
    assertThatThrownBy(
            () ->
                LeaderElection.start(
                    cluster.core, "e", Bytes.of("me"), Duration.ZERO, Priority.NONE, heard::add))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void eachTermHasALeadershipOfItsOwn() throws Exception {
    LeaderElection candidate = candidate("me", heard::add);
    assertThat(candidate.awaitLeadership(Duration.ofMinutes(1))).isTrue();
    Hold first = candidate.leadership().orElseThrow();
    assertThat(first.requireHeld()).isEqualTo(candidate.fencingToken());
    first.close();
    awaitEvents(3);
    assertThat(heard.get(1)).isEqualTo(new Deposed("resigned"));
    Hold second = candidate.leadership().orElseThrow();
    assertThat(first.isHeld()).isFalse();
    assertThat(second.isHeld()).isTrue();
    assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
    candidate.close();
    assertThat(second.isHeld()).isFalse();
    assertThat(candidate.leadership()).isEmpty();
    assertThat(candidate.awaitLeadership(Duration.ofMinutes(1))).isFalse();
  }

  @Test
  void workUnderALeadershipIsInterruptedAndWaitedForWhenItIsGivenUp() throws Exception {
    LeaderElection leader = leader();
    SlowStop slow = new SlowStop();
    BackgroundCall<Boolean> working =
        BackgroundCall.run(
            () -> leader.leadership().orElseThrow().runWhileHeld(own -> slow.work()));
    slow.awaitBegin();
    slow.expectNext(cluster, Kind.COMMIT);
    leader.resign();
    assertThat(working.failure(LeaseLostException.class)).hasMessageContaining("was released");
    slow.assertRequestWaited();
    leader.close();
  }

  @Test
  void leadershipIsWaitedForNoLongerThanTheCallerAllows() throws Exception {
    LeaderElection leader = leader();
    LeaderElection other = candidate("other", event -> {});
    BackgroundCall<Boolean> waiting =
        BackgroundCall.start(() -> other.awaitLeadership(Duration.ofSeconds(1)));
    while (!waiting.isDone()) {
      cluster.pass(Duration.ofMillis(100));
    }
    assertThat(waiting.get()).isFalse();
    other.close();
    leader.close();
  }

  @Test
  void noWorkIsToBeginWhileLeadershipIsAtRisk() throws Exception {
    LeaderElection leader = leader();
    cluster.fallSilent();
    cluster.pass(Duration.ofMillis(4500));
    assertThat(leader.isLeader()).isTrue();
    assertThat(leader.awaitLeadership(Duration.ZERO)).isFalse();
    cluster.speak();
    cluster.pass(Duration.ofSeconds(1));
    assertThat(leader.awaitLeadership(Duration.ZERO)).isTrue();
    leader.close();
  }

  @Test
  void aListenerMayCloseItsElection() throws Exception {
    CompletableFuture<LeaderElection> election = new CompletableFuture<>();
    CompletableFuture<Integer> left = new CompletableFuture<>();
    LeaderElection candidate =
        candidate(
            "me",
            event -> {
              heard.add(event);
              if (event instanceof Elected) {
                election.join().close();
                boolean unused = left.complete(cluster.queue("e/").size());
              }
            });
    assertThat(election.complete(candidate)).isTrue();
    assertThat(left.get(20, TimeUnit.SECONDS)).isZero();
    awaitEvents(2);
    assertThat(heard.get(1)).isEqualTo(new Deposed("closed"));
  }

  @Test
  void lostCampaignResponseLeavesNoStaleQueueEntry() {
    cluster.loseAnswer(Kind.COMMIT);
    LeaderElection candidate = leader();
    assertThat(cluster.queue("e/")).hasSize(1);
    assertThat(cluster.queue("e/").get(0).createRevision()).isEqualTo(candidate.fencingToken());
    candidate.close();
    assertThat(cluster.queue("e/")).isEmpty();
  }
}

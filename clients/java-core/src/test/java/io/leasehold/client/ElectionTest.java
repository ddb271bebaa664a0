package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the keys of candidates, with the lock service and with etcd's recipe. */
@Timeout(60)
@ParameterizedClass
@EnumSource(Way.class)
final class ElectionTest {
  private static final Duration TTL = Duration.ofSeconds(6);

  @AutoClose private final SimulatedCluster cluster;

  ElectionTest(Way way) {
    cluster = new SimulatedCluster(way);
  }

  private TestCandidate candidate() {
    return new TestCandidate(cluster, "e", "me", TTL);
  }

  private void awaitCandidates(int count) {
    cluster.awaitThat(count + " candidates", () -> cluster.queue("e/").size() == count);
  }

  @Test
  void resignedLeaderCampaignsAgainAtTheEndOfTheQueue() {
    TestCandidate first = candidate();
    Hold term = first.nextTerm();
    TestCandidate second = candidate();
    awaitCandidates(2);

    term.close();

    long token = second.nextTerm().fencingToken();
    assertThat(token).isGreaterThan(term.fencingToken());
    assertThat(first.leadership.isLeader()).isFalse();
    assertThat(term.isHeld()).isFalse();
    awaitCandidates(2);
    second.leadership.close();
    Hold last = first.nextTerm();
    assertThat(last.fencingToken()).isGreaterThan(token);
    first.leadership.close();
    first.leadership.close();
    assertThat(last.isHeld()).isFalse();
    assertThat(cluster.queue("e/")).isEmpty();
  }

  @Test
  void theClusterSaysWhetherACandidateLeads() {
    Hold term = candidate().nextTerm();
    assertThat(term.confirmHeld()).isTrue();
    cluster.member.suspend(true);
    cluster.member.endLease(cluster.queue("e/").get(0).leaseId());
    assertThat(term.confirmHeld()).isFalse();
  }

  @Test
  void leaderWhoseLeaseEndsIsDeposedAndCampaignsAgain() throws Exception {
    TestCandidate leader = candidate();
    Hold term = leader.nextTerm();
    cluster.member.endLease(cluster.queue("e/").get(0).leaseId());
    cluster.pass(TTL);
    assertThat(term.lost().get()).isEqualTo(LossReason.REVOKED);
    assertThat(leader.nextTerm().fencingToken()).isGreaterThan(term.fencingToken());
  }

  @Test
  void resignDuringAnOutageCompletesWhenTheLeaseIsLost() {
    TestCandidate leader = candidate();
    Hold term = leader.nextTerm();
    cluster.fallSilent();
    term.close();
    cluster.awaitThat("it has given up its key", () -> !term.isHeld());
    cluster.pass(TTL);
    cluster.speak();
    cluster.passUntil("it leads again", leader.leadership::isLeader);
    assertThat(leader.nextTerm().fencingToken()).isGreaterThan(term.fencingToken());
  }

  @Test
  void leaderPausedPastItsTtlIsNoLongerLeader() {
    TestCandidate leader = candidate();
    Hold term = leader.nextTerm();
    cluster.pause(TTL);
    assertThat(term.isHeld()).isFalse();
    assertThat(leader.leadership.isLeader()).isFalse();
  }

  @Test
  void closingAWaitingCandidateRemovesItsQueueEntry() {
    Hold term = candidate().nextTerm();
    TestCandidate waiting = candidate();
    cluster.awaitThat("it waits", () -> cluster.hasWaiterBehind(term.key()));
    waiting.leadership.close();
    assertThat(cluster.queue("e/")).hasSize(1);
    assertThat(term.isHeld()).isTrue();
  }

  @Test
  void leaderResignsEvenIfCloseIsInterrupted() throws Exception {
    TestCandidate leader = candidate();
    Hold term = leader.nextTerm();
    // The release needs the cluster's monitor, so the close cannot end by itself.
    synchronized (cluster) {
      BackgroundCall<Boolean> closing = BackgroundCall.run(leader.leadership::close);
      while (!closing.isDone()) {
        closing.interrupt();
        Thread.onSpinWait();
      }
    }
    assertThat(term.lost().get()).isEqualTo(LossReason.CLOSED);
    awaitCandidates(0);
  }

  @Test
  void aThreadThatIsInterruptedAlreadyWaitsUntilTheLeaderHasStopped() {
    TestCandidate leader = candidate();
    Hold term = leader.nextTerm();
    Thread.currentThread().interrupt();
    leader.leadership.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(term.isHeld()).isFalse();
    assertThat(cluster.queue("e/")).isEmpty();
  }

  @Test
  void aCandidateThatCouldNotResignCanBeClosedWhileItWaits() {
    // A lease that outlives the request by which its key is deleted.
    Duration ttl = Duration.ofMinutes(10);
    TestCandidate first = new TestCandidate(cluster, "e", "me", ttl);
    Hold term = first.nextTerm();
    TestCandidate second = new TestCandidate(cluster, "e", "other", ttl);
    awaitCandidates(2);
    cluster.fallSilent();
    term.close();
    cluster.awaitThat("it has given up its key", () -> !term.isHeld());
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT);
    cluster.speak();
    cluster.passUntil("the other leads", second.leadership::isLeader);
    Bytes key = second.nextTerm().key();
    cluster.passUntil("the first waits", () -> cluster.hasWaiterBehind(key));

    first.leadership.close();

    assertThat(cluster.queue("e/")).hasSize(1);
  }

  @Test
  void aCandidateWithoutATtlIsRefusedAtOnce() {
    assertThatThrownBy(() -> new TestCandidate(cluster, "e", "me", Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void lostCampaignResponseLeavesNoStaleQueueEntry() {
    cluster.loseAnswer(Kind.COMMIT);
    TestCandidate candidate = candidate();
    long token = candidate.nextTerm().fencingToken();
    assertThat(cluster.queue("e/")).extracting(KeyEntry::createRevision).containsExactly(token);
    candidate.leadership.close();
    assertThat(cluster.queue("e/")).isEmpty();
  }
}

package io.leasehold.cluster;

import static io.leasehold.cluster.Keys.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.api.v3electionpb.CampaignRequest;
import io.leasehold.api.v3electionpb.CampaignResponse;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.api.v3electionpb.LeaderKey;
import io.leasehold.api.v3electionpb.LeaderRequest;
import io.leasehold.api.v3electionpb.LeaderResponse;
import io.leasehold.api.v3electionpb.ProclaimRequest;
import io.leasehold.api.v3electionpb.ResignRequest;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.api.v3lockpb.LockRequest;
import io.leasehold.api.v3lockpb.LockResponse;
import io.leasehold.api.v3lockpb.UnlockRequest;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests etcd's lock and election services. */
@Tag("cluster")
final class LocksIT extends OnSharedCluster {
  private static final Duration SHORT_TTL = Duration.ofSeconds(2);

  private static final Duration SETTLED_MAX = Duration.ofSeconds(10);
  private static final long CALL_SECONDS_MAX = 10;

  private static Future<LockResponse> lock(MemberProcess through, String name, long lease) {
    return LockGrpc.newFutureStub(through.channel())
        .lock(LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build());
  }

  /** Releases a lock and returns the revision. */
  private static long unlock(MemberProcess through, ByteString key) {
    return LockGrpc.newBlockingStub(through.channel())
        .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
        .unlock(UnlockRequest.newBuilder().setKey(key).build())
        .getHeader()
        .getRevision();
  }

  /** Waits until the queue of a name has so many entries. */
  private static void awaitQueue(MemberProcess through, String name, int count) {
    Conditions.await(
        count + " entries in the queue of " + name,
        SETTLED_MAX,
        () -> Keys.withPrefix(through, name + "/").size() == count);
  }

  @ThroughLeaderAndFollower
  void aLockIsHeldByOneLeaseAndGoesToTheNextWaiter() {
    MemberProcess elsewhere = anotherMember();
    String name = key("lock");
    long first = grant();
    long second = grant();
    long third = grant();
    ByteString held = answerOf(lock(member, name, first)).getKey();
    assertThat(held.toStringUtf8()).isEqualTo(name + "/" + Long.toHexString(first));
    KeyValue holder = Keys.get(member, held.toStringUtf8());
    assertThat(holder.getLease()).isEqualTo(first);

    Future<LockResponse> next = lock(member, name, second);
    awaitQueue(member, name, 2);
    Future<LockResponse> last = lock(elsewhere, name, third);
    awaitQueue(member, name, 3);
    LockResponse again = answerOf(lock(elsewhere, name, first));
    assertThat(again.getKey()).isEqualTo(held);
    assertThat(next.isDone()).isFalse();

    long unlocked = unlock(elsewhere, held);
    LockResponse won = answerOf(next);
    assertThat(won.getKey().toStringUtf8()).isEqualTo(name + "/" + Long.toHexString(second));
    assertThat(won.getHeader().getRevision()).isGreaterThanOrEqualTo(unlocked);
    assertThat(Keys.get(member, won.getKey().toStringUtf8()).getCreateRevision())
        .isGreaterThan(holder.getCreateRevision());
    assertThat(last.isDone()).isFalse();

    // That the last one had to wait for the second shows in the revision it is answered at.
    long unlockedAgain = unlock(member, won.getKey());
    assertThat(answerOf(last).getHeader().getRevision()).isGreaterThanOrEqualTo(unlockedAgain);
    assertThat(unlockedAgain).isGreaterThan(unlocked);
  }

  @ThroughLeaderAndFollower
  void theKeyOfANegativeLeaseHasASign() {
    member.grant(-255, TTL_SECONDS);
    assertThat(answerOf(lock(member, key("lock"), -255)).getKey().toStringUtf8())
        .isEqualTo(key("lock/-ff"));
  }

  /**
   * A waiter's lease ends in one queue, the holder's in another. All queues run at once to save
   * time.
   */
  @Test
  void waiterFailsWhenItsLeaseEndsAndAcquiresWhenTheHoldersEnds() {
    Map<MemberProcess, Future<LockResponse>> ending = new HashMap<>();
    Map<MemberProcess, ByteString> holders = new HashMap<>();
    Map<MemberProcess, Future<LockResponse>> waiters = new HashMap<>();
    Map<MemberProcess, Long> grantedNanos = new HashMap<>();
    for (MemberProcess each : cluster.members()) {
      holders.put(
          each,
          answerOf(lock(each, held(each), LoopbackCluster.grant(each, TTL_SECONDS))).getKey());
      long waiter = LoopbackCluster.grant(each, TTL_SECONDS);
      grantedNanos.put(each, System.nanoTime());
      answerOf(lock(each, lost(each), LoopbackCluster.grant(each, SHORT_TTL.toSeconds())));
      waiters.put(each, lock(each, lost(each), waiter));
      ending.put(each, lock(each, held(each), LoopbackCluster.grant(each, SHORT_TTL.toSeconds())));
    }
    for (MemberProcess each : cluster.members()) {
      LockResponse won = answerOf(waiters.get(each));
      assertThat(Duration.ofNanos(System.nanoTime() - grantedNanos.get(each)))
          .isGreaterThanOrEqualTo(SHORT_TTL);
      assertThat(Keys.withPrefix(each, lost(each) + "/"))
          .extracting(KeyValue::getKey)
          .containsExactly(won.getKey());
    }
    for (MemberProcess each : cluster.members()) {
      assertRefused(() -> answerOf(ending.get(each)), Code.UNKNOWN, "mutex: session is expired");
      assertThat(Keys.withPrefix(each, held(each) + "/"))
          .extracting(KeyValue::getKey)
          .containsExactly(holders.get(each));
    }
  }

  /** The lock whose holder stays. */
  private String held(MemberProcess through) {
    return key("held/" + through.name());
  }

  /** The lock whose holder's lease ends. */
  private String lost(MemberProcess through) {
    return key("lost/" + through.name());
  }

  private static ElectionGrpc.ElectionBlockingStub elections(MemberProcess through) {
    return ElectionGrpc.newBlockingStub(through.channel())
        .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
  }

  private Future<CampaignResponse> campaign(MemberProcess through, long lease, String value) {
    return ElectionGrpc.newFutureStub(through.channel())
        .campaign(
            CampaignRequest.newBuilder()
                .setName(bytes(key("office")))
                .setLease(lease)
                .setValue(bytes(value))
                .build());
  }

  private LeaderRequest office() {
    return LeaderRequest.newBuilder().setName(bytes(key("office"))).build();
  }

  private static ProclaimRequest proclamation(LeaderKey leader, String value) {
    return ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes(value)).build();
  }

  private static String next(Iterator<LeaderResponse> observed) {
    return observed.next().getKv().getValue().toStringUtf8();
  }

  @ThroughLeaderAndFollower
  void anElectionHasOneLeaderWhoProclaimsAndResigns() {
    MemberProcess elsewhere = anotherMember();
    assertRefused(() -> elections(member).leader(office()), Code.UNKNOWN, "election: no leader");
    Iterator<LeaderResponse> observed = elections(elsewhere).observe(office());
    long lease = grant();
    LeaderKey leader = answerOf(campaign(member, lease, "one")).getLeader();
    assertThat(leader.getName()).isEqualTo(bytes(key("office")));
    assertThat(leader.getKey().toStringUtf8()).isEqualTo(key("office/") + Long.toHexString(lease));
    assertThat(leader.getLease()).isEqualTo(lease);
    assertThat(leader.getRev())
        .isEqualTo(Keys.get(member, leader.getKey().toStringUtf8()).getCreateRevision());
    assertThat(next(observed)).isEqualTo("one");

    Future<CampaignResponse> candidate = campaign(elsewhere, grant(), "two");
    awaitQueue(member, key("office"), 2);
    assertThat(elections(member).proclaim(proclamation(leader, "one, again")).hasHeader()).isTrue();
    assertThat(next(observed)).isEqualTo("one, again");
    LeaderResponse known = elections(elsewhere).leader(office());
    assertThat(known.getKv().getKey()).isEqualTo(leader.getKey());
    assertThat(known.getKv().getValue()).isEqualTo(bytes("one, again"));
    assertThat(candidate.isDone()).isFalse();

    long resigned =
        elections(member)
            .resign(ResignRequest.newBuilder().setLeader(leader).build())
            .getHeader()
            .getRevision();
    CampaignResponse won = answerOf(candidate);
    assertThat(won.getHeader().getRevision()).isGreaterThanOrEqualTo(resigned);
    assertThat(won.getLeader().getRev()).isGreaterThan(leader.getRev());
    assertThat(next(observed)).isEqualTo("two");
    assertRefused(
        () -> elections(member).proclaim(proclamation(leader, "late")),
        Code.UNKNOWN,
        "election: not leader");
    // Resigning has no effect once another candidate is the leader.
    assertThat(
            elections(member)
                .resign(
                    ResignRequest.newBuilder()
                        .setLeader(won.getLeader().toBuilder().setRev(leader.getRev()))
                        .build())
                .hasHeader())
        .isTrue();
    assertThat(elections(member).leader(office()).getKv().getValue()).isEqualTo(bytes("two"));
  }

  @ThroughLeaderAndFollower
  void whoProclaimsOrResignsMustSayWhatTheyHold() {
    String missing = "\"leader\" field must be provided";
    assertRefused(
        () -> elections(member).proclaim(ProclaimRequest.getDefaultInstance()),
        Code.UNKNOWN,
        missing);
    assertRefused(
        () -> elections(member).resign(ResignRequest.getDefaultInstance()), Code.UNKNOWN, missing);
  }

  @ThroughLeaderAndFollower
  void aCandidateWhoseKeyIsGoneDoesNotWin() {
    LeaderKey leader = answerOf(campaign(member, grant(), "one")).getLeader();
    long lease = grant();
    Future<CampaignResponse> candidate = campaign(member, lease, "two");
    awaitQueue(member, key("office"), 2);
    Keys.delete(member, key("office/") + Long.toHexString(lease));
    assertRefused(() -> answerOf(candidate), Code.UNKNOWN, "election: not leader");
    assertThat(elections(member).resign(ResignRequest.newBuilder().setLeader(leader).build()))
        .matches(resigned -> resigned.hasHeader());
    assertRefused(() -> elections(member).leader(office()), Code.UNKNOWN, "election: no leader");
  }
}

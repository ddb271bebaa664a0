package io.leasehold.server.lock;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.AlarmType;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.FollowRequest;
import io.leasehold.api.v1.FollowedLock;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LockStatus.State;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.api.v1.WhyRequest;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.core.key.KeySpace;
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.fake.FakeCluster;
import io.leasehold.server.fake.RenewBatchClient;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.WatchClient;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the service Locks through the leader n1 and the follower n2. */
class LocksServiceTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2");

  private LocksGrpc.LocksBlockingStub locks(String member) {
    return LocksGrpc.newBlockingStub(cluster.channel(member));
  }

  private static AcquireRequest.Builder own(long lease) {
    return AcquireRequest.newBuilder()
        .setName(copyFromUtf8("a"))
        .setLease(lease)
        .setTtl(60)
        .setAttempt(1)
        .setWaitMillis(-1);
  }

  private static ReleaseRequest release(LockStatus lock) {
    return ReleaseRequest.newBuilder().setKey(lock.getKey()).setToken(lock.getToken()).build();
  }

  private long leases() {
    return cluster.replica("n1").leases().size();
  }

  private long entries() {
    return cluster.replica("n1").status().lastLogIndex();
  }

  /** Drives an Exchange stream, or a Follow stream. */
  private final class Stream extends ClientStream<LockRequests, LockResponses> {
    private final ArrayDeque<LockResponse> unread = new ArrayDeque<>();

    Stream(String member) {
      super(true);
      LocksGrpc.newStub(cluster.channel(member)).exchange(this);
    }

    void send(LockRequest.Builder request) {
      write(LockRequests.newBuilder().addRequests(request).build());
    }

    LockStatus acquire(AcquireRequest.Builder request, State expected) {
      send(LockRequest.newBuilder().setAcquire(request));
      return expect(expected);
    }

    LockStatus expect(State state) {
      while (unread.isEmpty()) {
        unread.addAll(next().getResponsesList());
      }
      LockResponse response = unread.remove();
      assertThat(response.getStatus().getState()).as(response.toString()).isEqualTo(state);
      return response.getStatus();
    }
  }

  @Test
  void lockWithItsOwnLeaseTakesTwoEntriesAndItsSuccessionNone() {
    long before = entries();
    LockStatus held = locks("n1").acquire(own(0xab).build());
    assertThat(List.of(held.getState(), held.getKey(), held.getTtl()))
        .containsExactly(State.HELD, copyFromUtf8("a/ab"), 60L);
    Stream waiter = new Stream("n2");
    LockStatus queued = waiter.acquire(own(0).setAttempt(0), State.QUEUED);
    assertThat(queued.getLease()).isPositive();
    assertThat(queued.getHeader().getRevision()).isEqualTo(queued.getToken());
    assertThat(locks("n2").release(release(held)).getState()).isEqualTo(State.RELEASED);
    assertThat(waiter.expect(State.HELD).getToken())
        .isEqualTo(queued.getToken())
        .isGreaterThan(held.getToken());
    waiter.send(LockRequest.newBuilder().setRelease(release(queued)));
    assertThat(waiter.expect(State.RELEASED).getHeader().getRevision())
        .isEqualTo(queued.getToken() + 2);
    await().until(() -> leases() == 0);
    assertThat(entries() - before).isEqualTo(4);
  }

  @Test
  void timeLimitRemovesTheKeyAndItsLease() {
    locks("n1").acquire(own(1).build());
    assertThat(locks("n1").acquire(own(2).setWaitMillis(1).build()).getState())
        .isEqualTo(State.NOT_ACQUIRED);
    assertThat(leases()).isOne();
  }

  @Test
  void waiterKeepsItsPlaceWhenItsStreamBreaksAndItMovesToAnotherMember() {
    LockStatus held = locks("n1").acquire(own(1).build());
    Stream broken = new Stream("n1");
    long token = broken.acquire(own(2), State.QUEUED).getToken();
    broken.abandon();
    Stream moved = new Stream("n2");
    moved.acquire(own(3), State.QUEUED);
    moved.acquire(own(2).setAttempt(2).setToken(token), State.QUEUED);
    locks("n1").release(release(held));
    assertThat(moved.expect(State.HELD).getToken()).isEqualTo(token);
  }

  @Test
  void handOverGoesOnlyToTheLatestAttempt() {
    LockStatus held = locks("n1").acquire(own(1).build());
    Stream earlier = new Stream("n1");
    Stream later = new Stream("n2");
    earlier.acquire(own(2), State.QUEUED);
    later.acquire(own(2).setAttempt(2), State.QUEUED);
    locks("n1").release(release(held));
    earlier.expect(State.SUPERSEDED);
    later.expect(State.HELD);
  }

  @Test
  void cancelledCallGivesUpItsPlaceOnlyIfItCannotBeRepeated() {
    locks("n1").acquire(own(1).build());
    LocksGrpc.LocksFutureStub calls = LocksGrpc.newFutureStub(cluster.channel("n1"));
    List<Future<LockStatus>> waiting =
        List.of(calls.acquire(own(2).build()), calls.acquire(own(3).setAttempt(0).build()));
    await().until(() -> leases() == 3);
    waiting.forEach(call -> call.cancel(true));
    await().until(() -> cluster.replica("n1").leases().get(3) == null);
    assertThat(cluster.replica("n1").leases().get(2)).isNotNull();
  }

  @Test
  void cancelledBatchGivesUpOnlyThePlacesThatCannotBeRepeated() {
    assertThat(locks("n1").follow(FollowRequest.newBuilder().setStream(7).build()).hasNext())
        .isTrue();
    LockRequests.Builder batch = LockRequests.newBuilder();
    for (int lease = 1; lease <= 3; lease++) {
      batch.addRequestsBuilder().setAcquire(own(lease).setStream(7).setAttempt(lease == 3 ? 1 : 0));
    }
    cluster.replicas().commits(FakeCluster.Commits.HELD);
    Future<LockResponses> call =
        LocksGrpc.newFutureStub(cluster.channel("n1")).batch(batch.build());
    await().until(() -> cluster.metric("n1", "etcd_server_proposals_pending") == 3);
    call.cancel(true);
    await().until(() -> cluster.metrics("n1").contains("grpc_code=\"Canceled\""));
    cluster.replicas().commits(FakeCluster.Commits.AT_ONCE);

    await().until(() -> cluster.replica("n1").leases().get(3) != null && leases() == 1);
  }

  @Test
  void eachReleasedPermitAdmitsOneWaiter() {
    Stream stream = new Stream("n2");
    List<LockStatus> all = new ArrayList<>();
    for (int lease = 1; lease <= 4; lease++) {
      all.add(
          stream.acquire(
              own(lease).setMode(AcquireRequest.Mode.PERMIT).setPermits(2),
              lease <= 2 ? State.HELD : State.QUEUED));
    }
    locks("n1").release(release(all.get(1)));
    assertThat(stream.expect(State.RELEASED).getLease()).isEqualTo(2);
    assertThat(stream.expect(State.HELD).getLease()).isEqualTo(3);
    cluster.leases("n1").leaseRevoke(LeaseRevokeRequest.newBuilder().setID(4).build());
    assertThat(stream.expect(State.LOST).getLease()).isEqualTo(4);
  }

  @Test
  void etcdsLockAndTheNewCallsExcludeEachOther() throws Exception {
    LockStatus held = locks("n1").acquire(own(1).build());
    Future<io.leasehold.api.v3lockpb.LockResponse> etcds =
        LockGrpc.newFutureStub(cluster.channel("n2"))
            .lock(
                io.leasehold.api.v3lockpb.LockRequest.newBuilder()
                    .setName(copyFromUtf8("a"))
                    .build());
    await().until(() -> cluster.replica("n2").revision() > held.getToken());
    Stream last = new Stream("n1");
    last.acquire(own(2), State.QUEUED);
    assertThat(etcds).isNotDone();
    locks("n1").release(release(held));
    cluster
        .keys("n1")
        .deleteRange(DeleteRangeRequest.newBuilder().setKey(etcds.get().getKey()).build());
    last.expect(State.HELD);
  }

  @Test
  void holderLearnsOfTheEndOfALeaseWithVeryManyKeys() {
    Stream stream = new Stream("n2");
    stream.acquire(own(1), State.HELD);
    stream.acquire(own(2), State.QUEUED);
    for (int i = 0; i <= KeySpace.DELETED_ONE_BY_ONE_MAX; i++) {
      cluster
          .keys("n1")
          .put(PutRequest.newBuilder().setKey(copyFromUtf8("k" + i)).setLease(1).build());
    }
    cluster.leases("n1").leaseRevoke(LeaseRevokeRequest.newBuilder().setID(1).build());
    assertThat(stream.expect(State.LOST).getLease()).isEqualTo(1);
    assertThat(stream.expect(State.HELD).getLease()).isEqualTo(2);
  }

  @Test
  void aFollowStreamSendsHeartbeatsIfAsked() {
    var responses =
        locks("n2").follow(FollowRequest.newBuilder().setStream(7).setHeartbeats(true).build());
    assertThat(responses.next().getResponsesList()).isEmpty();
    assertThat(responses.next().getResponsesList()).isEmpty();
  }

  @Test
  void followStreamReportsWhatUnaryCallsLeaveOpen() {
    LockStatus held = locks("n1").acquire(own(1).build());
    FollowedLock.Builder followed = FollowedLock.newBuilder().setKey(held.getKey());
    assertThatThrownBy(() -> locks("n2").acquire(own(2).setStream(7).build()))
        .hasMessageContaining("no such Follow stream");
    var responses =
        locks("n2")
            .follow(
                FollowRequest.newBuilder()
                    .setStream(7)
                    .addLocks(followed.setToken(held.getToken()).build())
                    .build());
    assertThat(responses.next().getResponses(0).getStatus().getState()).isEqualTo(State.FOLLOWED);
    assertThat(locks("n2").acquire(own(2).setStream(7).build()).getState()).isEqualTo(State.QUEUED);
    locks("n1").release(release(held));
    List<State> states = new ArrayList<>();
    while (states.size() < 2) {
      responses.next().getResponsesList().forEach(one -> states.add(one.getStatus().getState()));
    }
    assertThat(states).containsExactly(State.RELEASED, State.HELD);
    Stream late = new Stream("n1");
    late.send(LockRequest.newBuilder().setFollow(followed));
    late.expect(State.LOST);
  }

  @Test
  void invalidRequestsNameTheirFault() {
    Map.of(
            own(1).clearName(),
            "name is empty",
            own(0).setTtl(0),
            "a lease or a TTL",
            own(1).setPermits(2),
            "permits must be",
            own(0).setAttempt(2),
            "must name its lease",
            own(1).setMode(AcquireRequest.Mode.CANDIDATE),
            "needs a value",
            own(1).setAttempt(-1),
            "out of range",
            own(9).setTtl(0),
            "lease not found")
        .forEach(
            (request, text) ->
                assertThatThrownBy(() -> locks("n1").acquire(request.build()))
                    .hasMessageContaining(text));
    assertThat(leases()).isZero();
  }

  private static HandOverRequest.Builder handOver() {
    return HandOverRequest.newBuilder().setName(copyFromUtf8("a")).setReason("upgrade");
  }

  @Test
  void holderIsToldOnItsStreamAndAgainOnTheNext() {
    Stream stream = new Stream("n2");
    LockStatus held = stream.acquire(own(1), State.HELD);
    assertThat(locks("n1").handOver(handOver().build()).getIsTold()).isTrue();
    assertThat(stream.expect(State.HAND_OVER).getHandOver().getReason()).isEqualTo("upgrade");
    Stream moved = new Stream("n1");
    moved.send(
        LockRequest.newBuilder()
            .setFollow(FollowedLock.newBuilder().setKey(held.getKey()).setToken(held.getToken())));
    moved.expect(State.FOLLOWED);
    moved.expect(State.HAND_OVER);
    WhyResponse why =
        InsightGrpc.newBlockingStub(cluster.channel("n1"))
            .why(WhyRequest.newBuilder().setSubject("a").build());
    assertThat(why.getSummary()).contains("to hand over (upgrade).");
  }

  @Test
  void waitersThatStepBackGetTheLockWithTheirNewTokensOrRunOutOfTime() throws Exception {
    LockStatus held = locks("n1").acquire(own(1).build());
    Stream passed = new Stream("n2");
    passed.acquire(own(2), State.QUEUED);
    Stream impatient = new Stream("n1");
    impatient.acquire(own(3).setWaitMillis(1500), State.QUEUED);
    Stream chosen = new Stream("n1");
    LockStatus next = chosen.acquire(own(4).setValue(copyFromUtf8("web-4")), State.QUEUED);
    assertThat(locks("n2").handOver(handOver().setTo("web-4").build()).getIsTold()).isFalse();
    long token = passed.expect(State.QUEUED).getToken();
    assertThat(token).isGreaterThan(next.getToken());
    await().until(() -> cluster.replica("n1").leases().get(3) == null);
    locks("n1").release(release(held));
    locks("n1").release(release(chosen.expect(State.HELD)));
    assertThat(passed.expect(State.HELD).getToken()).isEqualTo(token);
  }

  @Test
  void watcherSeesTheDeletionOfAWaiterThatStepsBack() {
    locks("n1").acquire(own(1).build());
    LockStatus passed = new Stream("n1").acquire(own(2), State.QUEUED);
    new Stream("n1").acquire(own(3), State.QUEUED);
    locks("n1").handOver(handOver().setTo("3").build());
    WatchClient watch = WatchClient.open(cluster.channel("n1"));
    watch.created(WatchClient.key("a/2", passed.getToken() + 1));
    assertThat(watch.next().getEvents(0).getType().name()).isEqualTo("DELETE");
  }

  @Test
  void overdueLeaseIsUndecidedOnAnyMemberAndKeepsItsKey() {
    new Stream("n1").acquire(own(1), State.HELD);
    locks("n1").handOver(handOver().setWithinMillis(1).build());
    for (String member : List.of("n1", "n2")) {
      await().until(() -> cluster.replica(member).leases().get(1).areRenewalsStopped());
      RenewBatchClient renewals =
          RenewBatchClient.open(RenewalsGrpc.newStub(cluster.channel(member)));
      assertThat(renewals.renew(1).getUndecidedList()).containsExactly(1L);
    }
    new Stream("n2").acquire(own(2), State.QUEUED);
  }

  @Test
  void requestThatCannotBeHonouredNamesTheCause() {
    assertThatThrownBy(() -> locks("n1").handOver(handOver().build()))
        .hasMessageContaining("nobody holds");
    long token = locks("n1").acquire(own(1).build()).getToken();
    Map.of(
            handOver().setToken(token + 1).build(), "the holder has token " + token,
            handOver().setTo("web-9").build(), "no waiter has",
            handOver().setTo("0001").build(), "is the holder already",
            handOver().setWithinMillis(1).build(), "cannot be told",
            handOver().setReason("x".repeat(257)).build(), "longer than 256")
        .forEach(
            (request, text) ->
                assertThatThrownBy(() -> locks("n2").handOver(request)).hasMessageContaining(text));
  }

  @Test
  void betterWaiterAsksEachWorseHolderInTurn() {
    Stream leader = new Stream("n1");
    LockStatus held = leader.acquire(own(1).setPriority(1), State.HELD);
    Stream chosen = new Stream("n1");
    chosen.acquire(own(2), State.QUEUED);
    locks("n1").handOver(handOver().setTo("2").build());
    leader.expect(State.HAND_OVER);
    new Stream("n2").acquire(own(3).setPriority(2).setPriorityAfterMillis(1), State.QUEUED);
    locks("n1").release(release(held));
    chosen.expect(State.HELD);
    assertThat(chosen.expect(State.HAND_OVER).getHandOver().getReason()).contains("priority 2");
  }

  @Test
  void noWaiterStepsBackWithoutSpace() {
    Stream stream = new Stream("n1");
    stream.acquire(own(1), State.HELD);
    stream.acquire(own(2), State.QUEUED);
    long token = stream.acquire(own(3), State.QUEUED).getToken();
    MaintenanceGrpc.newBlockingStub(cluster.channel("n1"))
        .alarm(
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.NOSPACE)
                .setMemberID(1)
                .build());

    assertThatThrownBy(() -> locks("n1").handOver(handOver().setTo("3").build()))
        .hasMessageContaining("space exceeded");
    stream.acquire(
        own(3).setAttempt(2).setToken(token).setPriority(1).setPriorityAfterMillis(1),
        State.QUEUED);
    stream.expect(State.SUPERSEDED);
    assertThat(stream.expect(State.QUEUED).getWarning()).contains("no space");
    assertThat(locks("n1").handOver(handOver().setTo("2").build()).getHeader().getRevision())
        .isEqualTo(token);
  }

  private void put(String key, long lease) {
    KVGrpc.newBlockingStub(cluster.channel("n1"))
        .put(PutRequest.newBuilder().setKey(copyFromUtf8(key)).setLease(lease).build());
  }

  @Test
  void aWaiterIsToldOfAKeyInDoubt() {
    LeaseGrpc.newBlockingStub(cluster.channel("n1"))
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(9).setTTL(60).build());
    put("a/7", 9);
    put("a/7", 9);
    Stream stream = new Stream("n2");

    stream.acquire(own(1), State.QUEUED);

    assertThat(stream.expect(State.QUEUED).getWarning()).contains("the key a/7 is ahead");
    put("a/7", 0);
    stream.expect(State.HELD);
  }

  @Test
  void aHolderWhoseKeyLosesItsLeaseIsToldBeforeItsSuccessor() {
    Stream stream = new Stream("n1");
    LockStatus held = stream.acquire(own(1), State.HELD);
    stream.acquire(own(2), State.QUEUED);

    put(held.getKey().toStringUtf8(), 0);

    stream.expect(State.LOST);
    stream.expect(State.HELD);
  }

  @Test
  void readersCannotBeAskedToHandOver() {
    Stream stream = new Stream("n1");
    stream.acquire(own(1).setMode(AcquireRequest.Mode.READ), State.HELD);
    stream.acquire(own(2), State.QUEUED);

    assertThatThrownBy(() -> locks("n1").handOver(handOver().build()))
        .hasMessageContaining("read-write lock");
  }

  @Test
  void aPriorityBehindTooManyWaitersIsReported() {
    Stream stream = new Stream("n1");
    stream.acquire(own(1), State.HELD);
    for (int lease = 2; lease <= 1000; lease++) {
      stream.acquire(own(lease), State.QUEUED);
    }
    stream.acquire(own(1001).setPriority(1).setPriorityAfterMillis(1), State.QUEUED);
    assertThat(stream.expect(State.QUEUED).getWarning()).contains("first 1,000");
  }
}

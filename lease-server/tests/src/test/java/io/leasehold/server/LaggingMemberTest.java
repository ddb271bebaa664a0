package io.leasehold.server;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthRoleAddRequest;
import io.leasehold.api.etcdserverpb.AuthRoleAddResponse;
import io.leasehold.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.leasehold.api.etcdserverpb.AuthUserGetRequest;
import io.leasehold.api.etcdserverpb.AuthUserGetResponse;
import io.leasehold.api.etcdserverpb.AuthUserListRequest;
import io.leasehold.api.etcdserverpb.AuthUserListResponse;
import io.leasehold.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.DefragmentResponse;
import io.leasehold.api.etcdserverpb.HashKVRequest;
import io.leasehold.api.etcdserverpb.HashKVResponse;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.MoveLeaderRequest;
import io.leasehold.api.etcdserverpb.MoveLeaderResponse;
import io.leasehold.api.etcdserverpb.SnapshotRequest;
import io.leasehold.api.etcdserverpb.SnapshotResponse;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.FollowRequest;
import io.leasehold.api.v1.FollowedLock;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.HandOverResponse;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LockStatus.State;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that n2, which is behind, does not take its own state for the cluster's. */
class LaggingMemberTest {
  @AutoClose private final TestCluster cluster = TestCluster.startWithoutLeader("n1", "n2");
  private final Channel lagging = cluster.channel("n2");
  private final LocksGrpc.LocksStub locks = LocksGrpc.newStub(lagging);

  @BeforeEach
  void holdApply() {
    cluster.replica("n2").holdApply(true);
  }

  /** Receives the answers to one call. */
  private static final class Answers<A> extends ClientStream<Object, A> {
    Answers() {
      super(true);
    }
  }

  /** Lets n2 apply the log once it has begun more than so many read barriers; its start has one. */
  private void catchUpBehind(int barriers) {
    await().until(() -> cluster.replica("n2").barriers() > barriers);
    cluster.replica("n2").holdApply(false);
  }

  private static AcquireRequest acquire(String name) {
    return AcquireRequest.newBuilder().setName(copyFromUtf8(name)).setTtl(60).build();
  }

  private LockStatus hold(String name) {
    return LocksGrpc.newBlockingStub(cluster.channel("n1")).acquire(acquire(name));
  }

  private Answers<LockResponses> exchange(String name) {
    Answers<LockResponses> answers = new Answers<>();
    LockRequest.Builder request = LockRequest.newBuilder().setAcquire(acquire(name));
    locks.exchange(answers).onNext(LockRequests.newBuilder().addRequests(request).build());
    return answers;
  }

  private static State first(Answers<LockResponses> stream) {
    return stream.next().getResponses(0).getStatus().getState();
  }

  @Test
  void servesEachCallOfLocks() {
    cluster.elect("n1");
    catchUpBehind(0);
    cluster.put("n2", "caught", "up");
    cluster.replica("n2").holdApply(true);
    cluster.elect("n1");
    int earlier = cluster.replica("n2").barriers();
    LockStatus toRelease = hold("released");
    LockStatus toFollow = hold("followed");
    Answers<LockStatus> acquired = new Answers<>();
    Answers<LockStatus> released = new Answers<>();
    Answers<LockResponses> followed = new Answers<>();
    Answers<HandOverResponse> asked = new Answers<>();

    locks.acquire(acquire("acquired"), acquired);
    locks.release(
        ReleaseRequest.newBuilder()
            .setKey(toRelease.getKey())
            .setToken(toRelease.getToken())
            .build(),
        released);
    FollowedLock.Builder lock =
        FollowedLock.newBuilder().setKey(toFollow.getKey()).setToken(toFollow.getToken());
    locks.follow(FollowRequest.newBuilder().setStream(1).addLocks(lock).build(), followed);
    locks.handOver(HandOverRequest.newBuilder().setName(copyFromUtf8("free")).build(), asked);
    Answers<LockResponses> exchanged = exchange("exchanged");
    catchUpBehind(earlier);

    assertThat(acquired.next().getState()).isEqualTo(State.HELD);
    assertThat(released.next().getState()).isEqualTo(State.RELEASED);
    assertThat(first(followed)).isEqualTo(State.FOLLOWED);
    assertThat(asked.end().getDescription()).contains("nobody holds a lock");
    assertThat(first(exchanged)).isEqualTo(State.HELD);
  }

  @Test
  void recordsTheHolderOfALeaseAndAddsARole() {
    cluster.elect("n1");
    Answers<LeaseGrantResponse> granted = new Answers<>();
    Answers<AuthRoleAddResponse> added = new Answers<>();
    LeaseGrpc.newStub(lagging)
        .withInterceptors(ClientStream.header("leasehold-name", "billing"))
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build(), granted);
    AuthGrpc.newStub(lagging).roleAdd(AuthRoleAddRequest.newBuilder().setName("r").build(), added);
    catchUpBehind(0);

    long lease = granted.next().getID();
    assertThat(cluster.replica("n2").leases().get(lease).holder().description().name())
        .isEqualTo("billing");
    assertThat(added.end().getCode()).isEqualTo(Status.Code.OK);
  }

  @Test
  void authenticatesAChangeOnlyOnceItHasCaughtUp() {
    cluster.elect("n1");
    Users users = new Users(cluster);
    users.enable();
    Answers<MoveLeaderResponse> moved = new Answers<>();
    Answers<LeaseGrantResponse> granted = new Answers<>();

    MaintenanceGrpc.newStub(lagging).moveLeader(MoveLeaderRequest.getDefaultInstance(), moved);
    LeaseGrpc.newStub(users.withToken(users.token(Users.ROOT, "n1"), "n2"))
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build(), granted);
    catchUpBehind(2);

    assertEnds(moved, EtcdError.EMPTY_USER_NAME);
    assertThat(granted.next().getTTL()).isEqualTo(60);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void answersNoReadThatItAdmittedBeforeItLearnedOfUsers(boolean hadCaughtUp) {
    cluster.elect("n1");
    if (hadCaughtUp) {
      catchUpBehind(0);
      cluster.put("n2", "caught", "up");
      cluster.replica("n2").holdApply(true);
    }
    new Users(cluster).enable();
    await().until(() -> cluster.replica("n2").barriers() > 0);
    int earlier = cluster.replica("n2").barriers();
    Answers<SnapshotResponse> backup = new Answers<>();
    Answers<AuthUserListResponse> listed = new Answers<>();

    MaintenanceGrpc.newStub(lagging).snapshot(SnapshotRequest.getDefaultInstance(), backup);
    AuthGrpc.newStub(lagging).userList(AuthUserListRequest.getDefaultInstance(), listed);
    catchUpBehind(earlier + 1);

    assertEnds(backup, EtcdError.BEHIND);
    assertEnds(listed, EtcdError.BEHIND);
  }

  @ParameterizedTest
  @ValueSource(strings = {"role", "password"})
  void answersNoReadWhoseRoleOrPasswordWasRevokedWhileItLagged(String revoked) {
    cluster.elect("n1");
    catchUpBehind(0);
    Users users = new Users(cluster);
    users.addUser("former");
    users.addUser("present");
    users.enable();
    users.grant("former", Users.ROOT);
    users.grant("present", Users.ROOT);
    Channel former = users.as("former", "n2");
    Channel present = users.as("present", "n2");
    AuthGrpc.newBlockingStub(present).userList(AuthUserListRequest.getDefaultInstance());
    cluster.replica("n2").holdApply(true);
    var admin = users.admin();
    if (revoked.equals("role")) {
      admin.userRevokeRole(
          AuthUserRevokeRoleRequest.newBuilder().setName("former").setRole(Users.ROOT).build());
    } else {
      admin.userChangePassword(
          AuthUserChangePasswordRequest.newBuilder().setName("former").setPassword("new").build());
    }
    int earlier = cluster.replica("n2").barriers();
    Answers<SnapshotResponse> backup = new Answers<>();
    Answers<AuthUserListResponse> refused = new Answers<>();
    Answers<AuthUserGetResponse> concealed = new Answers<>();
    Answers<AuthUserGetResponse> missing = new Answers<>();
    Answers<AuthUserListResponse> listed = new Answers<>();

    MaintenanceGrpc.newStub(former).snapshot(SnapshotRequest.getDefaultInstance(), backup);
    AuthGrpc.newStub(former).userList(AuthUserListRequest.getDefaultInstance(), refused);
    AuthGrpc.newStub(present).userList(AuthUserListRequest.getDefaultInstance(), listed);
    AuthUserGetRequest unknown = AuthUserGetRequest.newBuilder().setName("unknown").build();
    AuthGrpc.newStub(former).userGet(unknown, concealed);
    AuthGrpc.newStub(present).userGet(unknown, missing);
    Answers<HashKVResponse> future = new Answers<>();
    MaintenanceGrpc.newStub(former)
        .hashKV(HashKVRequest.newBuilder().setRevision(Long.MAX_VALUE).build(), future);
    catchUpBehind(earlier + 5);

    assertEnds(backup, EtcdError.BEHIND);
    assertEnds(refused, EtcdError.BEHIND);
    assertEnds(concealed, EtcdError.BEHIND);
    assertEnds(future, EtcdError.BEHIND);
    assertEnds(missing, EtcdError.USER_NOT_FOUND);
    assertThat(listed.next().getUsersList()).contains("former");
  }

  @Test
  void defragmentsWithoutEverHavingHadALeader() {
    Answers<DefragmentResponse> defragmented = new Answers<>();
    MaintenanceGrpc.newStub(lagging)
        .defragment(DefragmentRequest.getDefaultInstance(), defragmented);

    cluster.fastForwardDeadline();
    assertThat(defragmented.end().getCode()).isEqualTo(Status.Code.OK);
  }

  @Test
  void sendsNoEmptyBackupWhileItKnowsALeader() {
    cluster.elect("n1");
    Answers<SnapshotResponse> backup = new Answers<>();
    MaintenanceGrpc.newStub(lagging).snapshot(SnapshotRequest.getDefaultInstance(), backup);

    cluster.fastForwardDeadline();
    assertEnds(backup, EtcdError.BEHIND);
  }

  private static void assertEnds(Answers<?> call, EtcdError error) {
    assertThat(call.end().getDescription()).isEqualTo(error.status().getDescription());
    assertThat(call.answered()).isZero();
  }
}

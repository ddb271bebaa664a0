package io.leasehold.server.guard;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.bytes;
import static io.leasehold.server.fake.KeyCalls.deleteRequest;
import static io.leasehold.server.fake.KeyCalls.op;
import static io.leasehold.server.fake.KeyCalls.put;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static io.leasehold.server.fake.KeyCalls.rangeRequest;
import static io.leasehold.server.fake.KeyCalls.txnRequest;
import static io.leasehold.server.fake.LeaseCalls.assertRefused;
import static io.leasehold.server.fake.LeaseCalls.grant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Status.Code;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.authpb.UserAddOptions;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthStatusRequest;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.leasehold.api.etcdserverpb.AuthUserListRequest;
import io.leasehold.api.etcdserverpb.AuthenticateRequest;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.HashKVRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.KVGrpc.KVBlockingStub;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc.LeaseBlockingStub;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.SnapshotRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.RenewBatchClient;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import io.leasehold.server.fake.WatchClient;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that no call can read, write, watch or reveal a key without permission.
 *
 * <p>Ann may read and write below {@code a/}, Bob below {@code b/}; Will may only write there, and
 * Rita only read.
 */
final class CallPermissionsTest {
  private static final String DENIED = "etcdserver: permission denied";
  private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);

  @AutoClose private static final TestCluster cluster = TestCluster.start("n1", "n2");
  private static Users users;
  private static Channel ann;
  private static Channel bob;

  @BeforeAll
  static void start() throws Exception {
    users = new Users(cluster);
    users.add("ann", Permission.Type.READWRITE, "a/");
    users.add("bob", Permission.Type.READWRITE, "b/");
    users.add("will", Permission.Type.WRITE, "b/");
    users.add("rita", Permission.Type.READ, "b/");
    users.enable();
    ann = users.as("ann", "n1");
    bob = users.as("bob", "n2");
    put(bob, "b/secret", 0);
  }

  private static KVBlockingStub keys(Channel channel) {
    return KVGrpc.newBlockingStub(channel);
  }

  private static LeaseBlockingStub leases(Channel channel) {
    return LeaseGrpc.newBlockingStub(channel);
  }

  private static void assertDenied(ThrowingCallable call) {
    assertRefused(call, Code.PERMISSION_DENIED, DENIED);
  }

  @Test
  void unauthenticatedClientMayDoNothing() {
    Channel nobody = cluster.channel("n1");
    ThrowingCallable read = () -> keys(nobody).range(rangeRequest("a/x").build());
    ThrowingCallable write = () -> keys(nobody).put(putRequest("a/x").build());
    ThrowingCallable lease = () -> grant(nobody, 0, 60);
    ThrowingCallable status =
        () -> MaintenanceGrpc.newBlockingStub(nobody).status(StatusRequest.getDefaultInstance());
    ThrowingCallable nothing = () -> keys(nobody).txn(TxnRequest.getDefaultInstance());
    for (ThrowingCallable call : new ThrowingCallable[] {read, write, lease, status, nothing}) {
      assertRefused(call, Code.INVALID_ARGUMENT, "etcdserver: user name is empty");
    }
    Channel forger = users.withToken("forged", "n1");
    assertRefused(
        () -> keys(forger).range(rangeRequest("a/x").build()),
        Code.UNAUTHENTICATED,
        "etcdserver: invalid auth token");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Bearer ", "bearer "})
  void tokenMayFollowBearer(String scheme) {
    Channel bearer =
        ClientInterceptors.intercept(
            cluster.channel("n1"),
            ClientStream.header("authorization", scheme + users.token("ann", "n1")));
    assertThat(KeepAliveClient.open(bearer).renew(grant(bearer, 0, 60).getID())).isEqualTo(60);
    assertDenied(() -> keys(bearer).range(rangeRequest("b/secret").build()));
  }

  @Test
  void aLoginIgnoresAnInvalidToken() {
    AuthGrpc.AuthBlockingStub stale = AuthGrpc.newBlockingStub(users.withToken("x.1", "n1"));

    assertThat(stale.authenticate(login("ann", Users.PASSWORD)).getToken()).isNotEmpty();
    assertThat(stale.authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled()).isTrue();
  }

  @Test
  void onlyAUserWithoutTheOptionNoPasswordCanBeGivenOne() {
    AuthGrpc.AuthBlockingStub admin = users.admin();
    for (String name : List.of("certified", "unset")) {
      admin.userAdd(
          AuthUserAddRequest.newBuilder()
              .setName(name)
              .setOptions(UserAddOptions.newBuilder().setNoPassword(name.equals("certified")))
              .build());
      assertThatThrownBy(() -> admin.authenticate(login(name, "")))
          .hasMessageContaining("authentication failed");
      admin.userChangePassword(
          AuthUserChangePasswordRequest.newBuilder().setName(name).setPassword("new").build());
    }

    assertThat(admin.authenticate(login("unset", "new")).getToken()).isNotEmpty();
    assertThatThrownBy(() -> admin.authenticate(login("certified", "new")))
        .hasMessageContaining("authentication failed");
  }

  private static AuthenticateRequest login(String name, String password) {
    return AuthenticateRequest.newBuilder().setName(name).setPassword(password).build();
  }

  @Test
  void userCanAccessOnlyPermittedKeys() {
    put(ann, "a/x", 0);
    assertThat(keys(ann).range(rangeRequest("a/x").build()).getKvsCount()).isEqualTo(1);
    assertDenied(() -> keys(ann).range(rangeRequest("b/secret").build()));
    assertDenied(() -> keys(ann).range(rangeRequest("b/secret").setSerializable(true).build()));
    assertDenied(() -> keys(ann).put(putRequest("b/x").build()));
    assertDenied(() -> keys(ann).deleteRange(deleteRequest("b/secret").build()));
  }

  @Test
  void rangeEndOfZeroByteDoesNotBypassPermissions() {
    assertDenied(() -> keys(ann).range(rangeRequest("a/").setRangeEnd(ZERO_BYTE).build()));
    assertDenied(
        () ->
            keys(ann)
                .range(RangeRequest.newBuilder().setKey(ZERO_BYTE).setRangeEnd(ZERO_BYTE).build()));
    assertDenied(() -> keys(ann).deleteRange(deleteRequest("a/").setRangeEnd(ZERO_BYTE).build()));
    assertDenied(() -> keys(ann).range(rangeRequest("a/").setRangeEnd(bytes("b0")).build()));
  }

  @Test
  void transactionNeedsPermissionsForAllBranchesAndComparisons() {
    RequestOp read = op(rangeRequest("b/secret"));
    RequestOp write = op(putRequest("b/x"));
    for (RequestOp operation : new RequestOp[] {read, write}) {
      TxnRequest.Builder inner = TxnRequest.newBuilder().addFailure(operation);
      TxnRequest outer = txnRequest(op(inner), op(putRequest("a/x"))).build();
      assertDenied(() -> keys(ann).txn(outer));
    }
    TxnRequest comparing =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(bytes("b/secret"))
                    .setTarget(Compare.CompareTarget.VALUE))
            .build();
    assertDenied(() -> keys(ann).txn(comparing));
  }

  @Test
  void writeOnlyUserCannotSeePreviousValues() {
    Channel will = users.as("will", "n1");
    put(will, "b/w", 0);
    assertDenied(() -> keys(will).range(rangeRequest("b/w").build()));
    assertDenied(() -> keys(will).put(putRequest("b/secret").setPrevKv(true).build()));
    assertDenied(() -> keys(will).deleteRange(deleteRequest("b/secret").setPrevKv(true).build()));
    Channel rita = users.as("rita", "n1");
    assertThat(keys(rita).range(rangeRequest("b/secret").build()).getKvsCount()).isEqualTo(1);
    assertDenied(() -> keys(rita).put(putRequest("b/secret").build()));
  }

  @Test
  void leaseOfAnotherUserIsProtected() throws Exception {
    long leaseId = grant(bob, 0, 60).getID();
    put(bob, "b/leased", leaseId);
    assertDenied(() -> keys(ann).put(putRequest("a/x").setLease(leaseId).build()));
    assertDenied(
        () -> leases(ann).leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leaseId).build()));
    assertDenied(
        () ->
            leases(ann)
                .leaseTimeToLive(
                    LeaseTimeToLiveRequest.newBuilder().setID(leaseId).setKeys(true).build()));
    assertThat(leases(ann).leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList())
        .noneMatch(lease -> lease.getID() == leaseId);
    assertThat(leases(bob).leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList())
        .anyMatch(lease -> lease.getID() == leaseId);
    // A user who may write all keys of a lease has its owner's permissions on it.
    KeepAliveClient will = KeepAliveClient.open(users.as("will", "n1"));
    assertThat(will.renew(leaseId)).isEqualTo(60);
  }

  @Test
  void aRefusedRenewalEndsTheStreamOnlyIfItRenewsNothingElse() throws Exception {
    long others = grant(bob, 0, 60).getID();
    long own = grant(ann, 0, 60).getID();
    KeepAliveClient refused = KeepAliveClient.open(ann);
    refused.send(others);
    assertThat(refused.end().getCode()).isEqualTo(Code.PERMISSION_DENIED);
    KeepAliveClient used = KeepAliveClient.open(ann);
    assertThat(used.renew(own)).isEqualTo(60);
    assertThat(used.renew(others)).isZero();
    assertThat(used.renew(own)).isEqualTo(60);
    RenewBatchClient batches = RenewBatchClient.open(RenewalsGrpc.newStub(ann));
    assertThat(batches.renewUntilDecided(own, others).getNotFoundList()).containsExactly(others);
  }

  @Test
  void watchDeliversOnlyPermittedKeys() throws Exception {
    WatchClient watch = WatchClient.open(ann);
    WatchResponse refused = watch.created(WatchClient.folder("b/", 0));
    assertThat(refused.getCreated()).isTrue();
    assertThat(refused.getCanceled()).isTrue();
    assertThat(refused.getWatchId()).isEqualTo(-1);
    assertThat(refused.getCancelReason()).contains(DENIED);
    assertThat(watch.created(WatchClient.key("a/", 0).setRangeEnd(ZERO_BYTE)).getCanceled())
        .isTrue();
    assertThat(watch.created(WatchClient.key("a/watched", 0)).getCanceled()).isFalse();
    put(ann, "a/watched2", 0);
    put(bob, "b/watched", 0);
    put(ann, "a/watched", 0);
    WatchResponse told = watch.next();
    assertThat(told.getEventsCount()).isEqualTo(1);
    assertThat(told.getEvents(0).getKv().getKey().toStringUtf8()).isEqualTo("a/watched");
  }

  @Test
  void watchIsCancelledWhenItsPermissionIsRevoked() throws Exception {
    users.permit("ann", Permission.Type.READ, "lent/");
    WatchClient watch = WatchClient.open(ann);
    assertThat(watch.created(WatchClient.folder("lent/", 0)).getCanceled()).isFalse();
    users.forbid("ann", "lent/");
    put(users.adminChannel(), "lent/x", 0);
    WatchResponse told = watch.next();
    assertThat(told.getEventsCount()).isZero();
    assertThat(told.getCanceled()).isTrue();
    assertThat(told.getCancelReason()).contains(DENIED);
  }

  @Test
  void hashKvSnapshotAndUserListNeedAnAdministrator() {
    assertThat(
            MaintenanceGrpc.newBlockingStub(ann)
                .status(StatusRequest.getDefaultInstance())
                .hasHeader())
        .isTrue();
    assertDenied(
        () -> MaintenanceGrpc.newBlockingStub(ann).hashKV(HashKVRequest.getDefaultInstance()));
    // A backup holds the keys of all users, and what tokens are signed with.
    assertDenied(
        () ->
            MaintenanceGrpc.newBlockingStub(ann)
                .snapshot(SnapshotRequest.getDefaultInstance())
                .next());
    assertDenied(
        () -> AuthGrpc.newBlockingStub(ann).userList(AuthUserListRequest.getDefaultInstance()));
    assertThat(users.admin().userList(AuthUserListRequest.getDefaultInstance()).getUsersList())
        .contains("ann", "bob", "root");
  }

  @Test
  void tokenIsValidOnAllMembersUntilThePasswordChanges() {
    users.add("carl", Permission.Type.READWRITE, "c/");
    String token = users.token("carl", "n1");
    long before = passwordRevisionAtN2();
    put(users.withToken(token, "n2"), "c/x", 0);
    users
        .admin()
        .userChangePassword(
            AuthUserChangePasswordRequest.newBuilder()
                .setName("carl")
                .setPassword("another")
                .build());
    await().until(() -> passwordRevisionAtN2() > before);
    assertRefused(
        () -> put(users.withToken(token, "n2"), "c/x", 0),
        Code.UNAUTHENTICATED,
        "etcdserver: invalid auth token");
    put(ann, "a/x", 0);
  }

  private static long passwordRevisionAtN2() {
    return cluster.replica("n2").auth().user("carl").passwordRevision();
  }
}

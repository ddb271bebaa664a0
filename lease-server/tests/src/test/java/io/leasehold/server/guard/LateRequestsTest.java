package io.leasehold.server.guard;

import static io.leasehold.core.Polling.await;
import static io.leasehold.core.Polling.holdsSoon;
import static io.leasehold.server.fake.KeyCalls.bytes;
import static io.leasehold.server.fake.KeyCalls.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Status.Code;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.leasehold.api.etcdserverpb.AuthUserDeleteRequest;
import io.leasehold.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.RawCall;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import io.leasehold.server.fake.WatchClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a request is authorized by the permissions in force when it takes effect, however
 * early it began.
 */
final class LateRequestsTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2");
  private final Users users = new Users(cluster);

  @BeforeEach
  void start() throws Exception {
    users.add("ann", Permission.Type.READWRITE, "a/");
    users.add("bob", Permission.Type.READWRITE, "b/");
  }

  private RawCall open(String path, String... headers) throws Exception {
    RawCall call = RawCall.open(cluster.server("n1").clientPort(), path, headers);
    call.data(RawCall.message(new byte[0]));
    call.awaitRead();
    return call;
  }

  private static void assertEnd(RawCall call, Code code) throws Exception {
    call.halfClose();
    assertThat(call.end()).containsEntry("grpc-status", String.valueOf(code.value()));
  }

  @Test
  void callOpenedBeforeAuthWasEnabledIsRejected() throws Exception {
    try (RawCall early = open("/etcdserverpb.Auth/UserList");
        RawCall served = open("/etcdserverpb.Auth/UserList")) {
      assertEnd(served, Code.OK);
      users.addRoot();
      users.admin().authEnable(AuthEnableRequest.getDefaultInstance());
      assertEnd(early, Code.UNAVAILABLE);
    }
  }

  @Test
  void roleRevokedAfterTheCallOpenedIsNotHonored() throws Exception {
    users.addUser("eve");
    users.grant("eve", Users.ROOT);
    users.enable();
    String token = users.token("eve", "n1");
    try (RawCall early = open("/etcdserverpb.Auth/UserList", "token", token);
        RawCall served = open("/etcdserverpb.Auth/UserList", "token", token)) {
      assertEnd(served, Code.OK);
      users
          .admin()
          .userRevokeRole(
              AuthUserRevokeRoleRequest.newBuilder().setName("eve").setRole(Users.ROOT).build());
      assertEnd(early, Code.PERMISSION_DENIED);
    }
  }

  @Test
  void tokenInvalidatedAfterTheCallOpenedIsRejected() throws Exception {
    users.addUser("eve");
    users.grant("eve", Users.ROOT);
    users.enable();
    String token = users.token("eve", "n1");
    try (RawCall early = open("/etcdserverpb.Auth/UserList", "token", token);
        RawCall watches = open("/etcdserverpb.Watch/Watch", "token", token)) {
      users
          .admin()
          .userChangePassword(
              AuthUserChangePasswordRequest.newBuilder()
                  .setName("eve")
                  .setPassword("another")
                  .build());
      assertEnd(early, Code.UNAUTHENTICATED);
      WatchRequest.Builder watch = WatchRequest.newBuilder();
      watch.getCreateRequestBuilder().setKey(bytes("a/1"));
      watches.data(RawCall.message(watch.build().toByteArray()));
      assertEnd(watches, Code.UNAUTHENTICATED);
    }
  }

  /** Returns a stream that renews a lease of its own, so that a refusal is a TTL of 0. */
  private KeepAliveClient renewals(Channel user) {
    KeepAliveClient renewals = KeepAliveClient.open(user);
    assertThat(renewals.renew(LeaseCalls.grant(user, 0, 60).getID())).isEqualTo(60);
    return renewals;
  }

  private void grant(Channel user, long leaseId) {
    assertThat(LeaseCalls.grant(user, leaseId, 60).getID()).isEqualTo(leaseId);
    await().until(() -> cluster.replica("n2").leases().get(leaseId) != null);
  }

  @Test
  void renewingALeaseBeforeItExistsGrantsNoLaterAccess() throws Exception {
    users.enable();
    KeepAliveClient renewals = renewals(users.as("ann", "n2"));
    assertThat(renewals.renew(4711)).isZero();
    grant(users.as("bob", "n1"), 4711);
    assertThat(renewals.renew(4711)).isZero();
  }

  @Test
  void renewPermissionDoesNotCarryOverToAReusedLeaseId() throws Exception {
    users.enable();
    users.permit("ann", Permission.Type.WRITE, "b/");
    Channel bob = users.as("bob", "n1");
    grant(bob, 4711);
    put(bob, "b/x", 4711);
    KeepAliveClient renewals = renewals(users.as("ann", "n2"));
    assertThat(renewals.renew(4711)).as("with keys that ann may write").isEqualTo(60);
    LeaseCalls.revoke(LeaseGrpc.newBlockingStub(bob), 4711);
    await().until(() -> cluster.replica("n2").leases().get(4711) == null);
    grant(bob, 4711);
    assertThat(renewals.renew(4711)).as("without keys").isZero();
  }

  @Test
  void laggingMemberDoesNotAuthorizeRenewalOfUnknownLeases() throws Exception {
    users.enable();
    Channel bob = users.as("bob", "n1");
    KeepAliveClient renewals = renewals(users.as("ann", "n2"));
    cluster.replica("n2").holdApply(true);
    long leaseId = LeaseCalls.grant(bob, 0, 60).getID();
    renewals.send(leaseId);
    assertThat(holdsSoon(() -> renewals.answered() > 0)).isFalse();
    cluster.replica("n2").holdApply(false);
    assertThat(renewals.next().getTTL()).isZero();
  }

  @Test
  void newUserWithSameNameInheritsNeitherStreamsNorLeases() throws Exception {
    users.enable();
    Channel former = users.as("ann", "n1");
    WatchClient watch = WatchClient.open(former);
    assertThat(watch.created(WatchClient.folder("a/", 0)).getCanceled()).isFalse();
    KeepAliveClient renewals = KeepAliveClient.open(former);
    grant(former, 4711);
    assertThat(renewals.renew(4711)).isEqualTo(60);

    users.admin().userDelete(AuthUserDeleteRequest.newBuilder().setName("ann").build());
    users.addUser("ann");
    users.grant("ann", "ann");
    Channel next = users.as("ann", "n1");
    put(next, "a/x", 0);
    WatchResponse told = watch.next();
    assertThat(told.getCanceled()).isTrue();
    assertThat(told.getEventsCount()).isZero();
    assertThat(renewals.renew(4711)).isZero();
    KeepAliveClient others = KeepAliveClient.open(next);
    others.send(4711);
    assertThat(others.end().getCode()).isEqualTo(Code.PERMISSION_DENIED);
  }
}

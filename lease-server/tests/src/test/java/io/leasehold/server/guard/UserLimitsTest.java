package io.leasehold.server.guard;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.bytes;
import static io.leasehold.server.fake.KeyCalls.put;
import static io.leasehold.server.fake.LeaseCalls.assertRefused;
import static io.leasehold.server.fake.LeaseCalls.grant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.FollowRequest;
import io.leasehold.api.v1.Limit;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.api.v1.RightsGrpc;
import io.leasehold.api.v1.SetLimitRequest;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.api.v3electionpb.LeaderRequest;
import io.leasehold.api.v3electionpb.LeaderResponse;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import io.leasehold.server.fake.WatchClient;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that per-user limits bound one user's usage without affecting other users. */
final class UserLimitsTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1");
  private final Users users = new Users(cluster);
  private Channel ann;
  private Channel bob;

  @BeforeEach
  void start() throws Exception {
    users.add("ann", Permission.Type.READWRITE, "a/");
    users.add("bob", Permission.Type.READWRITE, "b/");
    users.add("reader", Permission.Type.READ, "a/");
    users.enable();
    ann = users.as("ann", "n1");
    bob = users.as("bob", "n1");
  }

  private void limit(Limit.Kind kind, String subject, long most) {
    RightsGrpc.newBlockingStub(users.adminChannel())
        .setLimit(
            SetLimitRequest.newBuilder()
                .setLimit(Limit.newBuilder().setKind(kind).setSubject(bytes(subject)).setMost(most))
                .build());
  }

  @Test
  void limitForAnUnknownUserIsRejected() {
    assertRefused(
        () -> limit(Limit.Kind.USER_LEASES, "anne", 2),
        Code.FAILED_PRECONDITION,
        "etcdserver: user name not found");
  }

  @Test
  void leaseLimitIsEnforcedPerUser() {
    limit(Limit.Kind.USER_LEASES, "ann", 2);
    long first = grant(ann, 0, 60).getID();
    grant(ann, 0, 60);
    assertRefused(
        () -> grant(ann, 0, 60),
        Code.RESOURCE_EXHAUSTED,
        "leasehold: the user has as many leases as the limit user-leases allows");
    for (int i = 0; i < 3; i++) {
      grant(bob, 0, 60);
    }
    LeaseCalls.revoke(LeaseGrpc.newBlockingStub(ann), first);
    grant(ann, 0, 60);
  }

  @Test
  void keyLimitIsEnforcedPerPrefix() {
    limit(Limit.Kind.PREFIX_KEYS, "a/", 2);
    put(ann, "a/1");
    put(ann, "a/2");
    put(ann, "a/2");
    assertRefused(
        () -> put(ann, "a/3"),
        Code.RESOURCE_EXHAUSTED,
        "leasehold: there are as many keys with the prefix as the limit prefix-keys allows");
    for (int i = 0; i < 3; i++) {
      put(bob, "b/" + i);
    }
  }

  @Test
  void watcherLimitIsEnforcedPerUser() throws Exception {
    limit(Limit.Kind.USER_WATCHERS, "", 2);
    WatchClient watch = WatchClient.open(ann);
    WatchClient another = WatchClient.open(ann);
    long first = watch.created(WatchClient.folder("a/", 0)).getWatchId();
    assertThat(another.created(WatchClient.folder("a/", 0)).getCanceled()).isFalse();
    WatchResponse refused = watch.created(WatchClient.folder("a/", 0));
    assertThat(refused.getCanceled()).isTrue();
    assertThat(refused.getCancelReason())
        .isEqualTo("leasehold: the user has as many watchers as the limit user-watchers allows");
    assertThat(WatchClient.open(bob).created(WatchClient.folder("b/", 0)).getCanceled()).isFalse();
    watch.cancel(first);
    assertThat(watch.next().getCanceled()).isTrue();
    assertThat(watch.created(WatchClient.folder("a/", 0)).getCanceled()).isFalse();
  }

  @Test
  void anObserverOfAnElectionCountsAsAWatcher() throws Exception {
    limit(Limit.Kind.USER_WATCHERS, "", 1);
    put(ann, "a/office/1");
    Context.CancellableContext first = Context.current().withCancellation();
    assertThat(first.call(() -> observe().hasNext())).isTrue();
    assertRefused(
        () -> observe().hasNext(),
        Code.RESOURCE_EXHAUSTED,
        "leasehold: the user has as many watchers as the limit user-watchers allows");
    assertThat(WatchClient.open(ann).created(WatchClient.folder("a/", 0)).getCanceled()).isTrue();

    first.close();
    await().ignoreExceptions().until(() -> observe().hasNext());
  }

  @Test
  void aFollowedLockCountsAsAWatcherOnlyForAUserWhoMayNotAcquireIt() throws Exception {
    Channel reader = users.as("reader", "n1");
    limit(Limit.Kind.USER_WATCHERS, "", 1);
    LocksGrpc.LocksBlockingStub locks = LocksGrpc.newBlockingStub(ann);
    FollowRequest.Builder follow = FollowRequest.newBuilder().setStream(1);
    for (String name : List.of("a/one", "a/two")) {
      LockStatus held =
          locks.acquire(AcquireRequest.newBuilder().setName(bytes(name)).setTtl(60).build());
      follow.addLocksBuilder().setKey(held.getKey()).setToken(held.getToken());
    }
    Iterator<LockResponses> stream = LocksGrpc.newBlockingStub(reader).follow(follow.build());
    assertThat(stream.next().getResponses(0).getError()).contains("user-watchers");
    assertThat(cluster.metric("n1", "leasehold_lock_claims")).isOne();

    locks.release(
        ReleaseRequest.newBuilder()
            .setKey(follow.getLocks(0).getKey())
            .setToken(follow.getLocks(0).getToken())
            .build());
    await().until(() -> cluster.metric("n1", "leasehold_lock_claims") == 0);
    for (Channel user : List.of(reader, ann)) {
      assertThat(WatchClient.open(user).created(WatchClient.folder("a/", 0)).getCanceled())
          .isFalse();
    }
    assertThat(
            locks
                .follow(follow.removeLocks(0).build())
                .next()
                .getResponses(0)
                .getStatus()
                .getState())
        .isEqualTo(LockStatus.State.FOLLOWED);
  }

  private Iterator<LeaderResponse> observe() {
    return ElectionGrpc.newBlockingStub(ann)
        .observe(LeaderRequest.newBuilder().setName(bytes("a/office")).build());
  }

  /** Renewals do not count: a noisy client keeps its leases, and others theirs. */
  @Test
  void requestRateLimitIsPerUserAndExemptsRenewals() throws Exception {
    long leaseId = grant(ann, 0, 60).getID();
    limit(Limit.Kind.USER_REQUESTS, "ann", 3);
    KeepAliveClient renewals = KeepAliveClient.open(ann);
    // How many fit depends on where one second ends and the next begins.
    await().until(() -> !isServed(ann));
    for (int i = 0; i < 10; i++) {
      assertThat(renewals.renew(leaseId)).isEqualTo(60);
      assertThat(isServed(bob)).isTrue();
    }
    await().until(() -> isServed(ann));
  }

  private static boolean isServed(Channel user) {
    StatusRuntimeException refused =
        catchThrowableOfType(
            StatusRuntimeException.class,
            () -> LeaseCalls.timeToLive(LeaseGrpc.newBlockingStub(user), 1));
    if (refused != null) {
      assertThat(refused.getStatus().getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED);
      assertThat(refused.getStatus().getDescription()).contains("user-requests");
    }
    return refused == null;
  }

  @Test
  void eachRequestOfABatchHasItsOwnPermissionsAndLimits() {
    limit(Limit.Kind.USER_LEASES, "ann", 1);
    LocksGrpc.LocksBlockingStub locks = LocksGrpc.newBlockingStub(ann);
    LockRequests.Builder batch = LockRequests.newBuilder();
    for (String name : List.of("b/other", "a/one", "a/two")) {
      batch.addRequestsBuilder().getAcquireBuilder().setName(bytes(name)).setTtl(60).setStream(1);
    }
    batch.addRequestsBuilder().getReleaseBuilder().setKey(bytes("b/other/1")).setToken(1);
    assertThatThrownBy(() -> locks.batch(batch.build()))
        .hasMessageContaining("no such Follow stream");
    assertThat(locks.follow(FollowRequest.newBuilder().setStream(1).build()).hasNext()).isTrue();
    assertThat(locks.batch(batch.build()).getResponsesList())
        .extracting(it -> it.getError().replaceFirst(".* limit ", ""))
        .containsExactly(
            "etcdserver: permission denied",
            "",
            "user-leases allows",
            "etcdserver: permission denied");
    assertThatThrownBy(() -> LocksGrpc.newBlockingStub(cluster.channel("n1")).batch(batch.build()))
        .hasMessageContaining("user name is empty");

    limit(Limit.Kind.USER_REQUESTS, "ann", 1);
    assertThat(locks.batch(batch.build()).getResponsesList())
        .anyMatch(it -> it.getError().contains("user-requests"));
  }
}

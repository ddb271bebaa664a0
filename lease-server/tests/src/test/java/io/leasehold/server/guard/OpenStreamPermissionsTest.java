package io.leasehold.server.guard;

import static io.leasehold.server.fake.KeyCalls.bytes;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.Status.Code;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.leasehold.api.etcdserverpb.AuthUserDeleteRequest;
import io.leasehold.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.SnapshotRequest;
import io.leasehold.api.etcdserverpb.SnapshotResponse;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.api.v1.FollowRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.api.v3electionpb.LeaderRequest;
import io.leasehold.api.v3electionpb.LeaderResponse;
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.RenewBatchClient;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import io.leasehold.server.fake.WatchClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the table in users.md: what each change of a user does to each kind of open stream. */
@Timeout(120)
final class OpenStreamPermissionsTest {
  private static final String OBSERVED = "a/election/1";

  private TestCluster cluster;
  private Users users;

  enum Change {
    DELETE_USER,
    REVOKE_ROLE,
    REVOKE_PERMISSION,
    CHANGE_PASSWORD,
    EXPIRE_TOKEN
  }

  private static final class Responses<A> extends ClientStream<Object, A> {
    Responses(boolean isReading) {
      super(isReading);
    }
  }

  private static final class Exchange extends ClientStream<LockRequests, LockResponses> {
    Exchange(Channel channel) {
      super(true);
      LocksGrpc.newStub(channel).exchange(this);
    }

    void acquire(String name) {
      AcquireRequest.Builder request = AcquireRequest.newBuilder().setName(bytes(name)).setTtl(60);
      write(
          LockRequests.newBuilder()
              .addRequests(LockRequest.newBuilder().setAcquire(request))
              .build());
    }
  }

  private void start(int tokenSeconds) {
    cluster = TestCluster.startWith(List.of("--auth-token-ttl=" + tokenSeconds), "n1");
    users = new Users(cluster);
    users.add("ann", Permission.Type.READWRITE, "a/");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** Logs in anew, since tokens may be short-lived. */
  private Channel as(String user) {
    return users.as(user, "n1");
  }

  private void putObserved(long leaseId) {
    KVGrpc.newBlockingStub(as(Users.ROOT)).put(putRequest(OBSERVED).setLease(leaseId).build());
  }

  private void apply(Change change) {
    switch (change) {
      case DELETE_USER ->
          users.admin().userDelete(AuthUserDeleteRequest.newBuilder().setName("ann").build());
      case REVOKE_ROLE -> revokeRole("ann");
      case REVOKE_PERMISSION -> users.forbid("ann", "a/");
      case CHANGE_PASSWORD ->
          users
              .admin()
              .userChangePassword(
                  AuthUserChangePasswordRequest.newBuilder()
                      .setName("ann")
                      .setPassword("new")
                      .build());
      case EXPIRE_TOKEN -> {
        LeaseGrpc.LeaseBlockingStub newest = LeaseGrpc.newBlockingStub(as("ann"));
        await().until(() -> catchThrowable(() -> LeaseCalls.timeToLive(newest, 1)) != null);
      }
    }
  }

  private void revokeRole(String role) {
    users
        .admin()
        .userRevokeRole(
            AuthUserRevokeRoleRequest.newBuilder().setName("ann").setRole(role).build());
  }

  private Iterator<String> watchAsJson() throws IOException, InterruptedException {
    URI url = URI.create("http://127.0.0.1:" + cluster.server("n1").clientPort() + "/v3/watch");
    String folder = "{\"create_request\":{\"key\":\"YS8=\",\"range_end\":\"YTA=\"}}";
    Iterator<String> lines =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .build()
            .send(
                HttpRequest.newBuilder(url)
                    .header("Authorization", "Bearer " + users.token("ann", "n1"))
                    .POST(HttpRequest.BodyPublishers.ofString(folder))
                    .build(),
                HttpResponse.BodyHandlers.ofLines())
            .body()
            .iterator();
    assertThat(lines.next()).contains("\"created\":true").doesNotContain("canceled");
    return lines;
  }

  @ParameterizedTest
  @CsvSource({
    "DELETE_USER,       false, UNAUTHENTICATED,   0",
    "REVOKE_ROLE,       false, PERMISSION_DENIED, 60",
    "REVOKE_PERMISSION, false, PERMISSION_DENIED, 60",
    "CHANGE_PASSWORD,   true,  UNAUTHENTICATED,   60",
    "EXPIRE_TOKEN,      true,  OK,                60"
  })
  void changeReachesEveryStream(Change change, boolean mayRead, Code nextLock, long renewedTtl)
      throws Exception {
    start(change == Change.EXPIRE_TOKEN ? 3 : 300);
    users.enable();
    long leaseId = LeaseCalls.grant(as("ann"), 0, 60).getID();
    putObserved(leaseId);
    KeepAliveClient renewals = KeepAliveClient.open(as("ann"));
    assertThat(renewals.renew(leaseId)).isEqualTo(60);
    RenewBatchClient batches = RenewBatchClient.open(RenewalsGrpc.newStub(as("ann")));
    assertThat(batches.renewUntilDecided(leaseId).getNotFoundList()).isEmpty();
    Exchange locks = new Exchange(as("ann"));
    locks.acquire("a/lock");
    LockStatus held = locks.next().getResponses(0).getStatus();
    Responses<LockResponses> follow = new Responses<>(true);
    FollowRequest.Builder followed = FollowRequest.newBuilder().setStream(1);
    followed.addLocksBuilder().setKey(held.getKey()).setToken(held.getToken());
    LocksGrpc.newStub(as("ann")).follow(followed.build(), follow);
    assertThat(nextState(follow)).isEqualTo(LockStatus.State.FOLLOWED);
    WatchClient watch = WatchClient.open(as("ann"));
    assertThat(watch.created(WatchClient.folder("a/", 0)).getCanceled()).isFalse();
    Iterator<String> json = watchAsJson();
    Responses<LeaderResponse> observer = new Responses<>(true);
    ElectionGrpc.newStub(as("ann"))
        .observe(LeaderRequest.newBuilder().setName(bytes("a/election")).build(), observer);
    assertThat(observer.next().getKv().getVersion()).isEqualTo(1);

    apply(change);

    assertThat(renewals.renew(leaseId)).isEqualTo(renewedTtl);
    assertThat(batches.renewUntilDecided(leaseId).getNotFoundCount())
        .isEqualTo(renewedTtl == 0 ? 1 : 0);
    putObserved(0);
    assertThat(watch.next().getEventsCount()).isEqualTo(mayRead ? 1 : 0);
    assertThat(json.next()).contains(mayRead ? "\"events\"" : "permission denied");
    if (mayRead) {
      assertThat(observer.next().getKv().getVersion()).isEqualTo(2);
    } else {
      assertThat(observer.end().getCode()).isEqualTo(Code.PERMISSION_DENIED);
      assertThat(observer.answered()).isZero();
    }
    LeaseCalls.revoke(LeaseGrpc.newBlockingStub(as(Users.ROOT)), held.getLease());
    assertThat(nextState(locks)).isEqualTo(LockStatus.State.LOST);
    assertThat(nextState(follow)).isEqualTo(LockStatus.State.LOST);
    locks.acquire("a/next");
    assertThat(
            nextLock == Code.UNAUTHENTICATED
                ? locks.end().getCode().value()
                : locks.next().getResponses(0).getErrorCode())
        .isEqualTo(nextLock.value());
  }

  private static LockStatus.State nextState(ClientStream<?, LockResponses> stream) {
    List<LockResponse> responses = List.of();
    while (responses.isEmpty()) {
      responses = stream.next().getResponsesList();
    }
    return responses.get(0).getStatus().getState();
  }

  /** Opens a stream that gets a message each second, even without events. */
  private Responses<EventsResponse> events(Channel channel) {
    Responses<EventsResponse> events = new Responses<>(true);
    InsightGrpc.newStub(channel)
        .events(EventsRequest.newBuilder().setProgressNotify(true).build(), events);
    assertThat(events.next()).isNotNull();
    return events;
  }

  @Test
  void eventStreamEndsWithoutItsUser() {
    start(300);
    Responses<EventsResponse> anonymous = events(cluster.channel("n1"));
    users.enable();
    Responses<EventsResponse> ofAnn = events(as("ann"));
    assertThat(anonymous.end().getCode()).isEqualTo(Code.UNAVAILABLE);
    apply(Change.DELETE_USER);
    assertThat(ofAnn.end().getCode()).isEqualTo(Code.PERMISSION_DENIED);
  }

  @ParameterizedTest
  @CsvSource({"true, PERMISSION_DENIED", "false, OK"})
  void backupEndsWithTheRoleRootAndOutlastsAPassword(boolean losesRole, Code end) {
    start(300);
    // More than a connection buffers for a client that does not read.
    for (int i = 0; i < 8; i++) {
      cluster.put("n1", "k" + i, "v".repeat(1 << 20));
    }
    users.grant("ann", Users.ROOT);
    users.enable();
    Responses<SnapshotResponse> backup = new Responses<>(false);
    MaintenanceGrpc.newStub(as("ann")).snapshot(SnapshotRequest.getDefaultInstance(), backup);
    backup.read(1);
    assertThat(backup.next().getRemainingBytes()).isPositive();
    if (losesRole) {
      revokeRole(Users.ROOT);
    } else {
      apply(Change.CHANGE_PASSWORD);
    }
    backup.read(Integer.MAX_VALUE);
    assertThat(backup.end().getCode()).isEqualTo(end);
  }
}

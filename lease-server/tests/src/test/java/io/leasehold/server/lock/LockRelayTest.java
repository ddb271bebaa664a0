package io.leasehold.server.lock;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.FollowRequest;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LockStatus.State;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import java.util.ArrayDeque;
import java.util.Iterator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests acquires that reach n3 while their Follow stream is open on n2. */
class LockRelayTest {
  private static final FollowRequest FOLLOW = FollowRequest.newBuilder().setStream(7).build();

  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2", "n3");
  private final LocksGrpc.LocksBlockingStub locks =
      LocksGrpc.newBlockingStub(cluster.channel("n3"));
  private final ArrayDeque<LockResponse> unread = new ArrayDeque<>();
  private Iterator<LockResponses> stream;

  private void follow(Channel member) {
    stream = LocksGrpc.newBlockingStub(member).follow(FOLLOW);
    assertThat(stream.next().getResponsesList()).isEmpty();
  }

  private LockStatus expect(State state) {
    while (unread.isEmpty()) {
      unread.addAll(stream.next().getResponsesList());
    }
    LockStatus status = unread.remove().getStatus();
    assertThat(status.getState()).isEqualTo(state);
    return status;
  }

  private static AcquireRequest.Builder acquire(long lease) {
    return AcquireRequest.newBuilder()
        .setName(copyFromUtf8("a"))
        .setLease(lease)
        .setTtl(60)
        .setAttempt(1)
        .setWaitMillis(-1)
        .setStream(FOLLOW.getStream());
  }

  private static LockRequests batch(AcquireRequest.Builder... acquires) {
    LockRequests.Builder batch = LockRequests.newBuilder();
    for (AcquireRequest.Builder acquire : acquires) {
      batch.addRequestsBuilder().setAcquire(acquire);
    }
    return batch.build();
  }

  private void release(LockStatus lock) {
    locks.release(ReleaseRequest.newBuilder().setKey(lock.getKey()).setAttempt(1).build());
    expect(State.RELEASED);
  }

  @Test
  void theStreamReportsHandOverAndGrantAndEachAcquireTakesOneEntry() {
    follow(cluster.channel("n2"));
    long before = cluster.replica("n1").status().lastLogIndex();
    LockStatus held = locks.acquire(acquire(1).build());
    assertThat(locks.batch(batch(acquire(2))).getResponses(0).getStatus().getState())
        .isEqualTo(State.QUEUED);
    assertThat(cluster.replica("n1").status().lastLogIndex()).isEqualTo(before + 2);

    locks.handOver(HandOverRequest.newBuilder().setName(copyFromUtf8("a")).build());
    assertThat(expect(State.HAND_OVER).getToken()).isEqualTo(held.getToken());
    release(held);
    assertThat(expect(State.HELD).getLease()).isEqualTo(2);
  }

  @Test
  void aCopyOfAnAttemptTakesOverItsWait() {
    follow(cluster.channel("n2"));
    LockStatus held = locks.acquire(acquire(1).build());
    long token = locks.acquire(acquire(2).build()).getToken();
    locks.acquire(acquire(2).build());
    expect(State.SUPERSEDED);
    release(held);
    assertThat(expect(State.HELD).getToken()).isEqualTo(token);
  }

  @Test
  void theLeaseNamesItsHolderAndARefusalKeepsItsText() {
    follow(cluster.channel("n2"));
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("leasehold-name", Metadata.ASCII_STRING_MARSHALLER), "web-3");
    locks
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .acquire(acquire(1).build());
    assertThat(cluster.replica("n2").leases().get(1).holder().description().name())
        .isEqualTo("web-3");
    assertThatThrownBy(() -> locks.acquire(acquire(2).setTtl(0).build()))
        .hasMessage("NOT_FOUND: etcdserver: requested lease not found");
  }

  @Test
  void aUserKeepsItsPermissionsAndReachesOnlyItsOwnStreams() throws Exception {
    Users users = new Users(cluster);
    users.add("ann", Permission.Type.READWRITE, "a/");
    users.add("bob", Permission.Type.READWRITE, "a/");
    users.enable();
    follow(users.as("ann", "n2"));
    var ann = LocksGrpc.newBlockingStub(users.as("ann", "n3"));
    var bob = LocksGrpc.newBlockingStub(users.as("bob", "n3"));
    AcquireRequest.Builder forbidden = acquire(2).setName(copyFromUtf8("b"));

    assertThat(ann.batch(batch(acquire(1), forbidden)).getResponsesList())
        .extracting(LockResponse::getError)
        .containsExactly("", "etcdserver: permission denied");
    assertThat(ann.acquire(acquire(3).build()).getState()).isEqualTo(State.QUEUED);
    assertThatThrownBy(() -> ann.acquire(forbidden.build()))
        .hasMessageContaining("permission denied");
    assertThatThrownBy(() -> bob.acquire(acquire(4).build()))
        .hasMessageContaining("no such Follow stream");
  }

  @Test
  void answeredAndRefusedCallsReturnTheirShareOfTheRelaysMemory() {
    follow(cluster.channel("n2"));
    ByteString megabyte = ByteString.copyFrom(new byte[1 << 20]);
    for (int lease = 1; lease <= 20; lease++) {
      AcquireRequest.Builder large = acquire(lease).setValue(megabyte);
      assertThat(locks.acquire(large.build()).getLease()).isEqualTo(lease);
      assertThatThrownBy(() -> locks.acquire(large.setStream(8).build()))
          .hasMessageContaining("no such Follow stream");
    }
  }
}

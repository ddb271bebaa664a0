package io.leasehold.server.lease;

import static io.leasehold.server.fake.LeaseCalls.assertRefused;
import static io.leasehold.server.fake.LeaseCalls.grant;
import static io.leasehold.server.fake.LeaseCalls.revoke;
import static io.leasehold.server.fake.LeaseCalls.timeToLive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseStatus;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.server.fake.TestCluster;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests unary lease calls against three members. */
final class LeaseServiceTest {
  @AutoClose private static final TestCluster cluster = TestCluster.start("n1", "n2", "n3");
  private final LeaseGrpc.LeaseBlockingStub leader = cluster.leases("n1");
  private final LeaseGrpc.LeaseBlockingStub follower = cluster.leases("n2");

  @Test
  void grantChoosesAPositiveIdAndReturnsTheTtl() {
    LeaseGrantResponse granted = grant(leader, 0, 10);
    assertThat(granted.getID()).isPositive();
    assertThat(granted.getTTL()).isEqualTo(10);
    assertThat(granted.getError()).isEmpty();
    assertThat(granted.getHeader().getRevision()).isEqualTo(1);
    assertThat(granted.getHeader().getClusterId()).isEqualTo(77);
    assertThat(granted.getHeader().getMemberId()).isEqualTo(cluster.engine("n1").memberId("n1"));
    assertThat(granted.getHeader().getRaftTerm()).isPositive();
  }

  @Test
  void shortTtlsAreRaisedToTheMinimum() {
    // Three quarters of a second, rounded up.
    assertThat(grant(leader, 0, 0).getTTL()).isEqualTo(1);
    assertThat(grant(leader, 0, -5).getTTL()).isEqualTo(1);
    assertThat(grant(follower, 0, Long.MIN_VALUE).getTTL()).isEqualTo(1);
    assertThat(grant(follower, 0, 2).getTTL()).isEqualTo(2);
  }

  @Test
  void theLongestTtlIsGrantedAndOneSecondMoreIsNot() {
    assertThat(grant(leader, 0, 9_000_000_000L).getTTL()).isEqualTo(9_000_000_000L);
    assertRefused(
        () -> grant(leader, 0, 9_000_000_001L),
        Code.OUT_OF_RANGE,
        "etcdserver: too large lease TTL");
    assertRefused(
        () -> grant(follower, 0, Long.MAX_VALUE),
        Code.OUT_OF_RANGE,
        "etcdserver: too large lease TTL");
  }

  @Test
  void duplicateIdIsRefusedAndTheFirstLeaseStays() {
    grant(leader, 4711, 100);
    for (LeaseGrpc.LeaseBlockingStub stub : List.of(leader, follower)) {
      assertRefused(
          () -> grant(stub, 4711, 5), Code.FAILED_PRECONDITION, "etcdserver: lease already exists");
    }
    assertThat(timeToLive(leader, 4711).getGrantedTTL()).isEqualTo(100);
  }

  @Test
  void negativeAndExtremeIdsAreValid() {
    for (long leaseId : new long[] {-1, Long.MAX_VALUE, Long.MIN_VALUE}) {
      assertThat(grant(follower, leaseId, 60).getID()).isEqualTo(leaseId);
      assertThat(timeToLive(leader, leaseId).getGrantedTTL()).isEqualTo(60);
      revoke(follower, leaseId);
      assertThat(timeToLive(leader, leaseId).getTTL()).isEqualTo(-1);
    }
  }

  @Test
  void revokedIdMayBeGrantedAgain() {
    grant(leader, 7, 60);
    revoke(leader, 7);
    grant(leader, 7, 90);
    assertThat(timeToLive(leader, 7).getGrantedTTL()).isEqualTo(90);
  }

  @Test
  void revokingAnUnknownLeaseIsNotFoundOnEveryMember() {
    grant(leader, 14, 60);
    revoke(follower, 14);
    for (LeaseGrpc.LeaseBlockingStub stub : List.of(leader, follower)) {
      assertRefused(
          () -> revoke(stub, 14), Code.NOT_FOUND, "etcdserver: requested lease not found");
    }
  }

  @Test
  void revokeWithoutKeysKeepsTheRevision() {
    grant(leader, 15, 60);
    assertThat(
            leader
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(15).build())
                .getHeader()
                .getRevision())
        .isEqualTo(1);
  }

  @Test
  void timeToLiveOfKnownLeaseIsAtMostWhatWasGranted() {
    grant(leader, 44, 60);
    LeaseTimeToLiveResponse answer = timeToLive(leader, 44);
    assertThat(answer.getID()).isEqualTo(44);
    assertThat(answer.getTTL()).isBetween(50L, 60L);
    assertThat(answer.getGrantedTTL()).isEqualTo(60);
    assertThat(answer.getKeysList()).isEmpty();
  }

  @Test
  void timeToLiveOfUnknownLeaseIsMinusOne() {
    for (LeaseGrpc.LeaseBlockingStub stub : List.of(leader, follower)) {
      LeaseTimeToLiveResponse answer = timeToLive(stub, 999_046);
      assertThat(answer.getID()).isEqualTo(999_046);
      assertThat(answer.getTTL()).isEqualTo(-1);
      assertThat(answer.getGrantedTTL()).isZero();
    }
  }

  @Test
  void timeToLiveOnFollowerIsThatOfTheLeader() {
    grant(follower, 48, 60);
    assertThat(timeToLive(follower, 48).getTTL()).isBetween(50L, 60L);
    assertThat(timeToLive(follower, 48).getGrantedTTL()).isEqualTo(60);
    assertThat(timeToLive(follower, 48).getHeader().getMemberId())
        .isEqualTo(cluster.engine("n2").memberId("n2"));
  }

  @Test
  void listOnEveryMemberHasNewLeasesInOrderOfExpiry() {
    grant(follower, 5_002, 600);
    grant(leader, 5_004, 500);
    grant(follower, -5_001, 500);
    grant(leader, 5_003, 400);
    for (String member : List.of("n1", "n2", "n3")) {
      List<Long> ids =
          cluster
              .leases(member)
              .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
              .getLeasesList()
              .stream()
              .map(LeaseStatus::getID)
              .toList();
      assertThat(ids).containsSubsequence(5_003L, 5_004L, -5_001L, 5_002L).doesNotHaveDuplicates();
    }
  }

  @Test
  void withoutLeasesTheListIsEmpty() throws Exception {
    try (TestCluster empty = TestCluster.start("n1")) {
      assertThat(
              empty
                  .leases("n1")
                  .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                  .getLeasesList())
          .isEmpty();
    }
  }

  @Test
  void messageAboveTheLimitIsRefusedAndTheConnectionGoesOn() {
    // Unknown fields count toward the size: they are read before they can be recognised.
    byte[] large = new byte[2 * 1024 * 1024 + 1];
    UnknownFieldSet unknown =
        UnknownFieldSet.newBuilder()
            .addField(
                99,
                UnknownFieldSet.Field.newBuilder()
                    .addLengthDelimited(ByteString.copyFrom(large))
                    .build())
            .build();
    LeaseGrpc.LeaseBlockingStub stub = cluster.leases("n1");
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setTTL(5).setUnknownFields(unknown).build();
    StatusRuntimeException refused =
        catchThrowableOfType(StatusRuntimeException.class, () -> stub.leaseGrant(request));
    assertThat(refused.getStatus().getCode())
        .isIn(Code.RESOURCE_EXHAUSTED, Code.CANCELLED, Code.INTERNAL);
    assertThat(grant(stub, 0, 5).getTTL()).isEqualTo(5);
  }
}

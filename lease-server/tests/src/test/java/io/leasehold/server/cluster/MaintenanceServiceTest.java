package io.leasehold.server.cluster;

import static io.leasehold.api.etcdserverpb.AlarmRequest.AlarmAction.ACTIVATE;
import static io.leasehold.api.etcdserverpb.AlarmRequest.AlarmAction.DEACTIVATE;
import static io.leasehold.api.etcdserverpb.AlarmRequest.AlarmAction.GET;
import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.rangeRequest;
import static io.leasehold.server.fake.LeaseCalls.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.leasehold.api.etcdserverpb.AlarmMember;
import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.AlarmResponse;
import io.leasehold.api.etcdserverpb.AlarmType;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.HashKVRequest;
import io.leasehold.api.etcdserverpb.HashKVResponse;
import io.leasehold.api.etcdserverpb.HashRequest;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.MoveLeaderRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.v1.LogRequest;
import io.leasehold.api.v1.LogResponse;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.TestCluster;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the Maintenance service. */
final class MaintenanceServiceTest {
  @AutoClose private static final TestCluster cluster = TestCluster.start("n1", "n2", "n3");

  @Test
  void statusNamesTheLeaderAndTheIndexes() {
    LeaseCalls.grant(cluster.leases("n1"), 0, 60);
    StatusResponse status = cluster.maintenance("n2").status(StatusRequest.getDefaultInstance());
    assertThat(status.getVersion()).matches("3\\.\\d+\\.\\d+");
    assertThat(status.getLeader()).isEqualTo(cluster.engine("n1").memberId("n1"));
    assertThat(status.getRaftIndex()).isPositive();
    assertThat(status.getRaftTerm()).isPositive();
    assertThat(status.getErrorsList()).isEmpty();
  }

  @Test
  void hashKvIsEqualOnAllMembersAndChangesWithKeys() {
    long before = cluster.put("n2", "hashed", "1");
    Set<Integer> hashes = new HashSet<>();
    for (String member : new String[] {"n1", "n2", "n3"}) {
      HashKVResponse answer =
          cluster.maintenance(member).hashKV(HashKVRequest.getDefaultInstance());
      assertThat(answer.getHashRevision()).isEqualTo(before);
      hashes.add(answer.getHash());
    }
    assertThat(hashes).hasSize(1);
    cluster.put("n1", "hashed", "2");
    for (String member : new String[] {"n1", "n2", "n3"}) {
      hashes.add(cluster.maintenance(member).hashKV(HashKVRequest.getDefaultInstance()).getHash());
    }
    assertThat(hashes).hasSize(2);
    assertThat(
            cluster
                .maintenance("n3")
                .hashKV(HashKVRequest.newBuilder().setRevision(before).build())
                .getHash())
        .isIn(hashes);
    assertRefused(
        () ->
            cluster
                .maintenance("n3")
                .hashKV(HashKVRequest.newBuilder().setRevision(before + 100).build()),
        Code.OUT_OF_RANGE,
        "etcdserver: mvcc: required revision is a future revision");
  }

  @Test
  void hashOfTheStateIsEqualOnAllMembers() {
    cluster.put("n1", "hashed", "3");
    Set<Integer> hashes = new HashSet<>();
    for (String member : new String[] {"n1", "n2", "n3"}) {
      cluster.maintenance(member).hashKV(HashKVRequest.getDefaultInstance());
      hashes.add(cluster.maintenance(member).hash(HashRequest.getDefaultInstance()).getHash());
    }
    assertThat(hashes).hasSize(1);
  }

  private static AlarmResponse alarm(
      String member, AlarmRequest.AlarmAction action, long memberId, AlarmType type) {
    return cluster
        .maintenance(member)
        .alarm(
            AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(memberId)
                .setAlarm(type)
                .build());
  }

  @Test
  void alarmsAreRaisedListedAndEndedThroughEveryMember() {
    assertThat(alarm("n1", GET, 0, AlarmType.NONE).getAlarmsList()).isEmpty();
    assertThat(alarm("n2", ACTIVATE, 5, AlarmType.CORRUPT).getAlarmsList()).hasSize(1);
    assertThat(alarm("n3", ACTIVATE, 6, AlarmType.CORRUPT).getAlarmsList()).hasSize(1);
    assertThat(alarm("n1", GET, 0, AlarmType.NONE).getAlarmsList())
        .extracting(AlarmMember::getMemberID)
        .containsExactly(5L, 6L);
    assertThat(cluster.maintenance("n1").status(StatusRequest.getDefaultInstance()).getErrorsList())
        .containsExactly("memberID:5 alarm:CORRUPT ", "memberID:6 alarm:CORRUPT ");
    assertRefused(() -> cluster.put("n2", "a", "1"), Code.DATA_LOSS, "etcdserver: corrupt cluster");
    assertRefused(
        () -> LeaseCalls.grant(cluster.leases("n2"), 0, 60),
        Code.DATA_LOSS,
        "etcdserver: corrupt cluster");
    for (boolean isSerializable : new boolean[] {false, true}) {
      assertRefused(
          () -> cluster.keys("n2").range(rangeRequest("a").setSerializable(isSerializable).build()),
          Code.DATA_LOSS,
          "etcdserver: corrupt cluster");
    }
    assertThat(alarm("n2", DEACTIVATE, 5, AlarmType.CORRUPT).getAlarmsList()).hasSize(1);
    assertThat(alarm("n2", DEACTIVATE, 5, AlarmType.CORRUPT).getAlarmsList()).isEmpty();
    assertThat(alarm("n2", DEACTIVATE, 6, AlarmType.CORRUPT).getAlarmsList()).hasSize(1);
    assertThat(alarm("n3", GET, 0, AlarmType.NONE).getAlarmsList()).isEmpty();
    cluster.put("n2", "a", "1");
  }

  @Test
  void defragmentAffectsOnlyTheCalledMember() {
    cluster.maintenance("n2").defragment(DefragmentRequest.getDefaultInstance());
    assertThat(cluster.replica("n2").defragmentations()).isEqualTo(1);
    assertThat(cluster.replica("n1").defragmentations()).isZero();
  }

  @Test
  void defragmentWaitsForPendingCompaction() {
    cluster.replica("n3").holdScrubbing(true);
    CompletableFuture<?> defragmented =
        CompletableFuture.supplyAsync(
            () -> cluster.maintenance("n3").defragment(DefragmentRequest.getDefaultInstance()));
    await().until(() -> cluster.replica("n3").hasScrubWaiters());
    assertThat(cluster.replica("n3").defragmentations()).isZero();
    cluster.replica("n3").holdScrubbing(false);
    defragmented.join();
    assertThat(cluster.replica("n3").defragmentations()).isEqualTo(1);
  }

  @Test
  void moveLeaderWorksOnlyOnTheLeaderWithAValidTarget() {
    long target = cluster.engine("n1").memberId("n3");
    assertRefused(
        () ->
            cluster
                .maintenance("n2")
                .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build()),
        Code.FAILED_PRECONDITION,
        "etcdserver: not leader");
    assertRefused(
        () ->
            cluster
                .maintenance("n1")
                .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(1).build()),
        Code.FAILED_PRECONDITION,
        "etcdserver: bad leader transferee");
    cluster
        .maintenance("n1")
        .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build());
    assertThat(cluster.replica("n1").leadership().leader()).isEqualTo("n3");
    cluster.elect("n1");
  }

  @Test
  void memberListHasNamesAndUrlsAndNoRevision() {
    MemberListResponse members =
        ClusterGrpc.newBlockingStub(cluster.channel("n3"))
            .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
    assertThat(members.getHeader().getRevision()).isZero();
    assertThat(members.getMembersList())
        .extracting(Member::getName)
        .containsExactly("n1", "n2", "n3");
    assertThat(members.getMembers(1).getClientURLsList()).containsExactly("http://n2:1");
    assertThat(members.getMembers(1).getPeerURLsList()).containsExactly("http://localhost:2");
    assertThat(members.getMembers(1).getID()).isEqualTo(cluster.engine("n1").memberId("n2"));
  }

  @Test
  void everyMemberReportsItsLogPosition() {
    cluster.put("n1", "logged", "1");
    for (String member : new String[] {"n1", "n2", "n3"}) {
      LogResponse log =
          MembersGrpc.newBlockingStub(cluster.channel(member)).log(LogRequest.getDefaultInstance());
      assertThat(log.getMember()).isEqualTo(member);
      assertThat(log.getLeader()).isEqualTo(cluster.replica(member).leadership().leader());
      assertThat(log.getLastTerm()).isPositive();
      assertThat(log.getLastIndex()).isPositive().isGreaterThanOrEqualTo(log.getAppliedIndex());
    }
  }

  @Test
  void healthServiceSaysServingOnceThereIsALeader() {
    HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(cluster.channel("n2"));
    await()
        .until(
            () ->
                health.check(HealthCheckRequest.getDefaultInstance()).getStatus()
                    == ServingStatus.SERVING);
  }

  @Test
  void reflectionListsTheServices() {
    ServerReflectionResponse answer =
        ClientStream.askOnce(
            ServerReflectionGrpc.newStub(cluster.channel("n1"))::serverReflectionInfo,
            ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol("etcdserverpb.Lease")
                .build());
    assertThat(answer.hasFileDescriptorResponse()).isTrue();
  }
}

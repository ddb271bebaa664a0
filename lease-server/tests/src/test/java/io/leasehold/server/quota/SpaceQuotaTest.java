package io.leasehold.server.quota;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.deleteRequest;
import static io.leasehold.server.fake.KeyCalls.op;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static io.leasehold.server.fake.LeaseCalls.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.AlarmType;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.TestCluster;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests which requests are refused and which still work when a member reaches its quota. */
@Execution(ExecutionMode.CONCURRENT)
final class SpaceQuotaTest {
  private static final long QUOTA_BYTES = 2L << 30;

  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2", "n3");

  private static void assertNoSpace(ThrowingCallable call) {
    assertRefused(call, Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded");
  }

  private void fill(String member) {
    cluster.replica(member).stateBytes(QUOTA_BYTES + 1);
    AlarmRecord alarm = new AlarmRecord(cluster.engine(member).memberId(member), Alarm.NO_SPACE);
    for (String each : new String[] {"n1", "n2", "n3"}) {
      await().until(() -> cluster.replica(each).alarms().contains(alarm));
    }
  }

  @Test
  void aMemberAboveItsQuotaRaisesTheAlarmForAll() {
    cluster.put("n1", "kept", "v");
    fill("n3");
    for (String member : new String[] {"n1", "n2", "n3"}) {
      assertNoSpace(() -> cluster.put(member, "a", "v"));
      assertNoSpace(
          () ->
              cluster
                  .keys(member)
                  .txn(TxnRequest.newBuilder().addFailure(op(putRequest("a"))).build()));
    }
    assertThat(cluster.keys("n2").deleteRange(deleteRequest("kept").build()).getDeleted())
        .isEqualTo(1);
  }

  @Test
  void grantUnderTheAlarmIsRejectedAndCreatesNoLease() {
    fill("n1");
    for (String member : new String[] {"n1", "n2"}) {
      assertNoSpace(() -> LeaseCalls.grant(cluster.leases(member), 0, 60));
      assertThat(
              cluster
                  .leases(member)
                  .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                  .getLeasesList())
          .isEmpty();
    }
  }

  @Test
  void underTheAlarmLeasesAreRenewedAndRevoked() throws Exception {
    long leaseId = LeaseCalls.grant(cluster.leases("n2"), 0, 60).getID();
    fill("n2");
    KeepAliveClient client = KeepAliveClient.open(cluster.channel("n2"));
    assertThat(client.renew(leaseId)).isEqualTo(60);
    assertThat(
            cluster
                .leases("n2")
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leaseId).build())
                .hasHeader())
        .isTrue();
  }

  @Test
  void writeOverQuotaIsRefusedUpFrontAndRaisesTheAlarm() {
    cluster.replica("n2").stateBytes(QUOTA_BYTES - 5000);
    await()
        .until(
            () ->
                cluster.maintenance("n2").status(StatusRequest.getDefaultInstance()).getDbSize()
                    == QUOTA_BYTES - 5000);
    await()
        .until(
            () -> {
              try {
                cluster.put("n2", "a", "v".repeat(6000));
                return false;
              } catch (StatusRuntimeException e) {
                return e.getStatus().getCode() == Code.RESOURCE_EXHAUSTED;
              }
            });
    await().until(() -> cluster.replica("n1").alarms().size() == 1);
  }

  @Test
  void afterTheAlarmIsDisarmedPutsAreTakenAgain() {
    fill("n3");
    cluster.replica("n3").stateBytes(1000);
    await()
        .until(
            () -> {
              disarmN3("n1");
              try {
                cluster.put("n3", "a", "v");
                return true;
              } catch (StatusRuntimeException e) {
                return false;
              }
            });
  }

  /** Several times: the size may happen to be looked up in time by itself. */
  @Test
  void quotaCheckUsesTheSizeAfterDefragmentation() {
    for (int i = 0; i < 5; i++) {
      fill("n3");
      cluster.replica("n3").stateBytes(1000);
      cluster.maintenance("n3").defragment(DefragmentRequest.getDefaultInstance());
      disarmN3("n3");
      cluster.put("n3", "a", "v");
    }
  }

  @Test
  void statusReportsTheQuota() {
    assertThat(
            cluster.maintenance("n1").status(StatusRequest.getDefaultInstance()).getDbSizeQuota())
        .isEqualTo(QUOTA_BYTES);
  }

  private void disarmN3(String through) {
    cluster
        .maintenance(through)
        .alarm(
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setMemberID(cluster.engine("n3").memberId("n3"))
                .setAlarm(AlarmType.NOSPACE)
                .build());
  }
}

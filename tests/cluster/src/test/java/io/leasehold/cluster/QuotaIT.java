package io.leasehold.cluster;

import static io.leasehold.cluster.GrpcStream.renew;
import static io.leasehold.cluster.Keys.bytes;
import static io.leasehold.cluster.Keys.deleteRequest;
import static io.leasehold.cluster.Keys.op;
import static io.leasehold.cluster.Keys.putRequest;
import static io.leasehold.cluster.Keys.rangeRequest;
import static io.leasehold.cluster.Keys.txnRequest;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.AlarmMember;
import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.leasehold.api.etcdserverpb.AlarmType;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.Etcdctl;
import io.leasehold.harness.HostPrograms.Ended;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests three members that exceed their quota without auto-compaction: which requests are rejected,
 * which still work, and how to recover.
 */
@Tag("long")
@Timeout(180)
final class QuotaIT {
  private static final long QUOTA_BYTES = 16 << 20;
  private static final int VALUE_BYTES = 256 << 10;
  private static final int KEYS = 4;

  /** Many times what fits. */
  private static final int PUTS_MAX = 1000;

  private static final long TTL_SECONDS = 600;

  /** Longer than one put takes, so that a lease renewed between puts lives on. */
  private static final long SHORT_TTL_SECONDS = 10;

  private static final Duration SETTLED_MAX = Duration.ofSeconds(30);
  private static final long MAINTENANCE_SECONDS_MAX = 60;

  @TempDir Path home;
  @AutoClose private LoopbackCluster cluster;

  /** The values must not become smaller on disk. */
  private final Random random = new Random(1);

  @BeforeEach
  void start() {
    cluster =
        LoopbackCluster.start(
            home,
            "--quota-backend-bytes",
            String.valueOf(QUOTA_BYTES),
            "--auto-compaction-retention",
            "0");
  }

  private ByteString value() {
    byte[] bytes = new byte[VALUE_BYTES];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static PutRequest put(String key, ByteString value) {
    return putRequest(key).setValue(value).build();
  }

  private static MaintenanceGrpc.MaintenanceBlockingStub maintenance(MemberProcess member) {
    return MaintenanceGrpc.newBlockingStub(member.channel())
        .withDeadlineAfter(MAINTENANCE_SECONDS_MAX, TimeUnit.SECONDS);
  }

  private static List<AlarmMember> alarms(MemberProcess member) {
    return maintenance(member).alarm(AlarmRequest.getDefaultInstance()).getAlarmsList();
  }

  private static void assertNoSpace(ThrowingCallable call) {
    OnSharedCluster.assertRefused(
        call, Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded");
  }

  /** Puts the same keys through all members in turn until one refuses, and all know why. */
  private void fill(Runnable betweenPuts) {
    int puts = 0;
    try {
      for (; puts < PUTS_MAX; puts++) {
        cluster.member(puts % 3).keys().put(put("full/" + puts % KEYS, value()));
        betweenPuts.run();
      }
      throw new AssertionError("no quota after " + puts + " puts");
    } catch (StatusRuntimeException e) {
      assertNoSpace(
          () -> {
            throw e;
          });
    }
    // Members look at their size now and then, and some puts more may have been taken by then.
    assertThat(puts * (long) VALUE_BYTES).isBetween(QUOTA_BYTES / 4, QUOTA_BYTES / 4 * 5);
    Conditions.await(
        "all members know the alarm",
        SETTLED_MAX,
        () -> cluster.members().stream().noneMatch(member -> alarms(member).isEmpty()));
  }

  private void assertWritesAreRefused(MemberProcess through) {
    PutRequest small = put("small", bytes("v"));
    RequestOp putOp = op(small.toBuilder());
    assertNoSpace(() -> through.keys().put(small));
    assertNoSpace(() -> through.keys().txn(txnRequest(putOp).build()));
    assertNoSpace(() -> through.keys().txn(TxnRequest.newBuilder().addFailure(putOp).build()));
    assertNoSpace(() -> through.grant(12, TTL_SECONDS));
    assertThat(Keys.get(through, "small")).isNull();
    assertThat(LoopbackCluster.leaseIds(through)).doesNotContain(12L);
  }

  /** Every member lists the same alarms, and reports them and its size in its status. */
  private void assertAlarmIsTold() {
    List<AlarmMember> known = alarms(cluster.member(0));
    assertThat(known).isNotEmpty().allMatch(alarm -> alarm.getAlarm() == AlarmType.NOSPACE);
    assertThat(known)
        .extracting(AlarmMember::getMemberID)
        .isSubsetOf(
            cluster.members().stream()
                .map(member -> member.status().getHeader().getMemberId())
                .toList());
    for (MemberProcess member : cluster.members()) {
      assertThat(alarms(member)).containsAll(known);
      StatusResponse status = member.status();
      assertThat(status.getErrorsList())
          .containsAll(
              known.stream()
                  .map(
                      alarm ->
                          "memberID:"
                              + Long.toUnsignedString(alarm.getMemberID())
                              + " alarm:NOSPACE ")
                  .toList());
      assertThat(status.getDbSizeQuota()).isEqualTo(QUOTA_BYTES);
      assertThat(status.getDbSize()).isPositive();
      assertThat(status.getDbSizeInUse()).isPositive();
    }
  }

  private void assertRecovered() {
    for (MemberProcess member : cluster.members()) {
      // Unlike its status, a member's list of alarms waits until it has applied the disarming.
      assertThat(alarms(member)).isEmpty();
      StatusResponse status = member.status();
      assertThat(status.getErrorsList()).isEmpty();
      assertThat(status.getDbSize()).isLessThan(QUOTA_BYTES / 2);
      assertThat(Keys.put(member, "again/" + member.name(), "v")).isPositive();
      assertThat(LoopbackCluster.grant(member, TTL_SECONDS)).isPositive();
      assertThat(alarms(member)).as("after new writes").isEmpty();
    }
    assertThat(cluster.awaitEqualStates(SETTLED_MAX)).isNotNull();
  }

  @Test
  void fullClusterRejectsOnlyGrowingWritesUntilSpaceIsFreed() {
    MemberProcess follower = cluster.follower();
    long revoked = LoopbackCluster.grant(follower, TTL_SECONDS);
    long kept = LoopbackCluster.grant(follower, TTL_SECONDS);
    long ending = LoopbackCluster.grant(follower, SHORT_TTL_SECONDS);
    Keys.put(follower, "revoked", "v", revoked);
    Keys.put(follower, "ending", "v", ending);
    Keys.put(follower, "deleted", "v");
    Keys.put(follower, "deleted in a transaction", "v");
    fill(() -> assertThat(renew(follower, ending).getTTL()).isEqualTo(SHORT_TTL_SECONDS));
    assertThat(renew(follower, ending).getTTL()).isEqualTo(SHORT_TTL_SECONDS);

    long full = Keys.revision(follower);
    cluster.members().forEach(this::assertWritesAreRefused);
    assertAlarmIsTold();
    assertThat(Keys.revision(follower)).isEqualTo(full);
    for (MemberProcess member : cluster.members()) {
      assertThat(renew(member, kept).getTTL()).isEqualTo(TTL_SECONDS);
      assertThat(LoopbackCluster.remainingSeconds(member, kept)).isPositive();
      assertThat(Keys.withPrefix(member, "full/")).hasSize(KEYS);
    }
    assertThat(Keys.delete(follower, "deleted")).isEqualTo(full + 1);
    assertThat(
            follower
                .keys()
                .txn(
                    txnRequest(
                            op(deleteRequest("deleted in a transaction")),
                            op(rangeRequest("full/0")))
                        .build())
                .getHeader()
                .getRevision())
        .isEqualTo(full + 2);
    follower.revoke(revoked);
    for (MemberProcess member : cluster.members()) {
      assertThat(Keys.get(member, "revoked")).isNull();
    }
    Conditions.await(
        "a lease that nobody renews ends in a full cluster",
        SETTLED_MAX,
        () -> Keys.get(follower, "ending") == null);
    assertThat(LoopbackCluster.leaseIds(follower)).containsExactly(kept);

    follower.kill();
    follower.start();
    cluster.awaitReady();
    cluster.assertAllRun();
    assertAlarmIsTold();
    assertWritesAreRefused(follower);

    makeSmaller(follower);
    assertRecovered();
  }

  private void makeSmaller(MemberProcess through) {
    through.compact(Keys.revision(through));
    for (MemberProcess member : cluster.members()) {
      assertThat(maintenance(member).defragment(DefragmentRequest.getDefaultInstance()).hasHeader())
          .isTrue();
    }
    for (AlarmMember alarm : alarms(through)) {
      assertThat(
              maintenance(through)
                  .alarm(
                      AlarmRequest.newBuilder()
                          .setAction(AlarmAction.DEACTIVATE)
                          .setMemberID(alarm.getMemberID())
                          .setAlarm(alarm.getAlarm())
                          .build())
                  .getAlarmsList())
          .containsExactly(alarm);
    }
  }

  @Test
  void etcdctlsNoSpaceRecoveryStepsRestoreWrites() {
    Etcdctl.assumeInstalled();
    String all = cluster.endpoints();
    fill(() -> {});
    assertThat(Etcdctl.output(all, "alarm", "list")).contains(" alarm:NOSPACE \n");
    Ended refused = Etcdctl.run(all, "put", "small", "v");
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.output()).contains("etcdserver: mvcc: database space exceeded");
    long newest = Keys.revision(cluster.member(0));
    assertThat(Etcdctl.output(all, "compaction", Long.toString(newest)))
        .isEqualTo("compacted revision " + newest + "\n");
    String defragmented = Etcdctl.output(all, "defrag");
    for (MemberProcess member : cluster.members()) {
      assertThat(defragmented)
          .contains("Finished defragmenting etcd member[" + member.endpoint() + "]");
    }
    assertThat(Etcdctl.output(all, "alarm", "disarm")).contains(" alarm:NOSPACE \n");
    assertThat(Etcdctl.output(all, "alarm", "list")).isEmpty();
    assertThat(Etcdctl.output(all, "put", "small", "v")).isEqualTo("OK\n");
    assertRecovered();
  }
}

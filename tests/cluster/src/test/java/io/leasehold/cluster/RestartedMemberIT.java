package io.leasehold.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.SnapshotRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.v1.ExamineRequest;
import io.leasehold.api.v1.ExpiryLoadRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LogRequest;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a member answers and logs between its start and its readiness. */
@Tag("long")
@Timeout(180)
final class RestartedMemberIT {
  private static final Duration START_MAX = Duration.ofSeconds(60);

  @AutoClose private LoopbackCluster cluster;
  private MemberProcess member;

  @BeforeEach
  void start(@TempDir Path home) {
    cluster = LoopbackCluster.start(home);
    member = cluster.follower();
  }

  @Test
  void logsReadyOnlyAfterItHasCaughtUp() {
    member.kill();
    int logged = member.logText().length();
    writeEntriesThatAreSlowToApply(cluster.leader());
    long committed = cluster.leader().status().getRaftAppliedIndex();

    member.start();
    Conditions.await(
        "the member is ready", START_MAX, () -> member.logText().indexOf(" ready ", logged) > 0);

    assertThat(member.status().getRaftAppliedIndex()).isGreaterThanOrEqualTo(committed);
  }

  @Test
  void statusWithoutAnErrorIsNeverBelowTheRevisionBeforeACrash() {
    writeEntriesThatAreSlowToApply(member);
    long revision = member.status().getHeader().getRevision();
    member.kill();
    member.start();

    StatusResponse first =
        Conditions.awaitValue(
            "a status without errors",
            START_MAX,
            () ->
                Optional.of(member.status())
                    .filter(status -> status.getErrorsCount() == 0)
                    .orElseThrow());

    assertThat(first.getHeader().getRevision()).isEqualTo(revision);
  }

  /** Each entry compares all keys many times, so applying them takes far longer than a start. */
  private static void writeEntriesThatAreSlowToApply(MemberProcess leader) {
    Compare.Builder allKeys =
        Compare.newBuilder()
            .setKey(copyFromUtf8("k"))
            .setRangeEnd(copyFromUtf8("l"))
            .setTarget(Compare.CompareTarget.VERSION)
            .setResult(Compare.CompareResult.LESS)
            .setVersion(2);
    for (int entry = 0; entry < 150; entry++) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int key = 0; key < 20; key++) {
        txn.addCompare(allKeys);
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(copyFromUtf8("k" + entry + "/" + key));
      }
      assertThat(leader.keys().txn(txn.build()).getSucceeded()).isTrue();
    }
  }

  @Test
  void isAliveAndNotReadyWhileItWaitsForAMajority() throws IOException {
    cluster.members().forEach(MemberProcess::kill);
    member.wipe();

    member.start();

    Conditions.await("the member is alive", START_MAX, () -> status("/livez") == HTTP_OK);
    assertThat(status("/readyz")).isEqualTo(HTTP_UNAVAILABLE);
  }

  @Test
  void answersTheCallsForRepairsWithoutALeader() {
    cluster.members().forEach(MemberProcess::kill);
    member.start();
    Conditions.await("the member has a term", START_MAX, () -> member.status().getRaftTerm() > 0);

    assertThat(member.status().getLeader()).isZero();
    var members = MembersGrpc.newBlockingStub(member.channel());
    assertThat(members.log(LogRequest.getDefaultInstance()).getLastIndex()).isPositive();
    var insight = InsightGrpc.newBlockingStub(member.channel());
    assertThat(insight.examine(ExamineRequest.getDefaultInstance()).getFindingsList()).isNotEmpty();
    assertThat(insight.expiryLoad(ExpiryLoadRequest.getDefaultInstance()).hasHeader()).isTrue();
    var maintenance = MaintenanceGrpc.newBlockingStub(member.channel());
    assertThat(maintenance.snapshot(SnapshotRequest.getDefaultInstance()))
        .toIterable()
        .isNotEmpty();
  }

  @Test
  void namesAListedMemberThatItsClusterDoesNotHave() {
    member.stop();
    String list = member.setting("--initial-cluster");
    member.set("--initial-cluster", list + ",stranger=http://127.0.0.1:" + FreePorts.run(1));

    member.start();

    Conditions.await(
        "the list is named", START_MAX, () -> member.logText().contains("the cluster: stranger"));
    cluster.awaitReady();
  }

  private int status(String path) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + member.clientPort() + path);
    HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
    try {
      return request.getResponseCode();
    } finally {
      request.disconnect();
    }
  }
}

package io.leasehold.server.guard;

import static io.leasehold.core.Polling.await;
import static io.leasehold.server.fake.KeyCalls.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Status.Code;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.etcdserverpb.AuthEnableRequest;
import io.leasehold.api.v1.RenewBatchResponse;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.api.v1.ReportOnlyRequest;
import io.leasehold.api.v1.RightsGrpc;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.RenewBatchClient;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import io.leasehold.server.fake.WatchClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests enabling permission checks on a cluster in use. */
final class SwitchingOnTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1");
  private final Users users = new Users(cluster);

  @BeforeEach
  void start() throws Exception {
    users.add("ann", Permission.Type.READWRITE, "a/");
    users.addRoot();
  }

  @Test
  void dryRunRefusesNothingAndReportsAffectedCallers() {
    RightsGrpc.newBlockingStub(cluster.channel("n1"))
        .reportOnly(ReportOnlyRequest.getDefaultInstance());
    Channel ann = users.as("ann", "n1");
    put(ann, "a/x");
    put(ann, "b/x");
    put(cluster.channel("n1"), "b/x");
    await()
        .until(
            () ->
                cluster.metric(
                        "n1",
                        "leasehold_auth_would_refuse_total{address=\"127.0.0.1\",user=\"ann\"}")
                    == 1);
    assertThat(
            cluster.metric(
                "n1", "leasehold_auth_would_refuse_total{address=\"127.0.0.1\",user=\"\"}"))
        .isGreaterThanOrEqualTo(1);
  }

  /** Results are matched by a lease's index in its batch. */
  @Test
  void reportingDoesNotMixUpTheLeasesOfABatch() throws Exception {
    RightsGrpc.newBlockingStub(cluster.channel("n1"))
        .reportOnly(ReportOnlyRequest.getDefaultInstance());
    Channel ann = users.as("ann", "n1");
    Channel root = users.as(Users.ROOT, "n1");
    long ofRoot = LeaseCalls.grant(root, 0, 60).getID();
    long ofAnn = LeaseCalls.grant(ann, 0, 60).getID();
    RenewBatchResponse answer =
        RenewBatchClient.open(RenewalsGrpc.newStub(ann)).renewUntilDecided(ofRoot, 0, ofAnn);
    assertThat(answer.getNotFoundList()).containsExactly(0L);
    assertThat(answer.getTtlMillis()).isEqualTo(60_000);
  }

  @Test
  void existingStreamsAreReopenedWithAUser() throws Exception {
    Channel early = cluster.channel("n1");
    long leaseId = LeaseCalls.grant(cluster.leases("n1"), 0, 60).getID();
    KeepAliveClient renewals = KeepAliveClient.open(early);
    assertThat(renewals.renew(leaseId)).isEqualTo(60);
    WatchClient watch = WatchClient.open(early);
    assertThat(watch.created(WatchClient.folder("a/", 0)).getCreated()).isTrue();
    users.admin().authEnable(AuthEnableRequest.getDefaultInstance());
    renewals.send(leaseId);
    assertThat(renewals.end().getCode()).isEqualTo(Code.UNAVAILABLE);
    Channel ann = users.as("ann", "n1");
    put(ann, "a/x");
    assertThat(watch.end().getCode()).isEqualTo(Code.UNAVAILABLE);
    assertThat(watch.answered()).isZero();
    // An earlier lease has no owner: any user who may write its keys can renew it.
    KeepAliveClient again = KeepAliveClient.open(ann);
    assertThat(again.renew(leaseId)).isEqualTo(60);
  }
}

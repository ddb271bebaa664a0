package io.leasehold.server.insight;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.v1.EndingSoonRequest;
import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HolderStatus;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.PartitionSet;
import io.leasehold.api.v1.PartitionsRequest;
import io.leasehold.api.v1.WhyRequest;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.fake.KeepAliveClient;
import io.leasehold.server.fake.KeyCalls;
import io.leasehold.server.fake.LeaseCalls;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that no answer claims more than the member knows, or than the user may know. */
@Execution(ExecutionMode.CONCURRENT)
final class InsightCertaintyTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2", "n3");
  private final Channel n1 = cluster.channel("n1");

  private static InsightGrpc.InsightBlockingStub insight(Channel channel) {
    return InsightGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  private static WhyResponse why(Channel channel, String subject) {
    return insight(channel).why(WhyRequest.newBuilder().setSubject(subject).build());
  }

  private void grant(long leaseId, String name) {
    LeaseCalls.grant(
        LeaseGrpc.newBlockingStub(n1).withInterceptors(ClientStream.header("leasehold-name", name)),
        leaseId,
        90);
  }

  private void put(String key, String value, long leaseId) {
    KVGrpc.newBlockingStub(n1).put(KeyCalls.putRequest(key, value).setLease(leaseId).build());
  }

  private void heldAndAwaited(String name) {
    grant(0xa, "web-1");
    grant(0xb, "web-2");
    put(name + "/a", "", 0xa);
    put(name + "/b", "", 0xb);
  }

  @Test
  void aHolderWhoseConnectionClosedIsReportedLongBeforeItsLeaseExpires() {
    heldAndAwaited("nightly");
    ManagedChannel holder = cluster.channel("n3");
    KeepAliveClient.open(holder).renew(0xa);
    EndingSoonRequest atRisk =
        EndingSoonRequest.newBuilder().setAtRisk(true).setWithNames(true).build();
    assertThat(why(n1, "nightly").getHolds(0).getStatus()).isEqualTo(HolderStatus.RENEWED);
    assertThat(insight(n1).endingSoon(atRisk).getLeasesList()).isEmpty();

    holder.shutdownNow();
    await().until(() -> why(n1, "nightly").getHolds(0).getStatus() == HolderStatus.DISCONNECTED);
    assertThat(why(n1, "nightly").getSummary()).contains("its process may have exited");
    assertThat(insight(cluster.channel("n2")).endingSoon(atRisk).getLeasesList())
        .singleElement()
        .satisfies(
            lease -> assertThat(lease.getNames(0).getName().toStringUtf8()).isEqualTo("nightly"));

    // It has only moved to another member.
    KeepAliveClient moved = KeepAliveClient.open(cluster.channel("n2"));
    await()
        .until(
            () ->
                moved.renew(0xa) > 0
                    && why(n1, "nightly").getHolds(0).getStatus() == HolderStatus.RENEWED);
    assertThat(insight(n1).endingSoon(atRisk).getLeasesList()).isEmpty();
  }

  @Test
  void listsFilteredByPermissionsAreFlagged() {
    heldAndAwaited("secret/payroll");
    put("app/jobs/a", "", 0xa);
    Users users = new Users(cluster);
    users.add("app", Permission.Type.READ, "app/");
    users.add("narrow", Permission.Type.READ, "secret/payroll/x/");
    users
        .admin()
        .roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName("narrow")
                .setPerm(
                    Permission.newBuilder().setKey(ByteString.copyFromUtf8("secret/payroll/b")))
                .build());
    users.enable();
    Channel app = users.as("app", "n1");

    // The refusal is the same whether or not the subject exists.
    for (String subject :
        List.of("secret/payroll", "secret/free", "000000000000000b", "000000000000000c")) {
      assertThatThrownBy(() -> why(app, subject))
          .hasMessageContainingAll(
              "PERMISSION_DENIED", "you do not have permission to read", subject);
    }
    assertThat(why(app, "app/free").getSummary()).startsWith("Nobody holds app/free");
    assertThat(why(app, "app/jobs").getIsPartial()).isFalse();
    assertThat(why(users.as("narrow", "n1"), "secret/payroll").getSummary())
        .contains("You can read only some")
        .doesNotContain("has held");
    HoldsRequest all = HoldsRequest.newBuilder().setWithTotals(true).build();
    assertThat(insight(app).holds(all).getIsFiltered()).isTrue();
    assertThat(insight(app).holds(all).getTotals(0).getNames()).isEqualTo(1);
    assertThat(insight(users.adminChannel()).holds(all).getIsFiltered()).isFalse();
    EndingSoonResponse leases = insight(app).endingSoon(EndingSoonRequest.getDefaultInstance());
    assertThat(leases.getIsFiltered()).isTrue();
    assertThat(leases.getTotal()).isZero();
  }

  private static List<PartitionSet> partitions(Channel channel, String name) {
    return insight(channel)
        .partitions(PartitionsRequest.newBuilder().setName(name).build())
        .getSetsList();
  }

  @Test
  void partitionsShowTheirHoldersAndMovesToUsersThatMayReadThem() {
    List<String> values = List.of("6", "6", "6 away reserved=5", "7");
    for (int i = 0; i < values.size(); i++) {
      grant(0xa + i, "");
      put("app/orders/instances/" + "abcd".charAt(i), "partitions=" + values.get(i), 0xa + i);
    }
    for (int partition = 0; partition < 4; partition++) {
      put("app/orders/partitions/" + partition + "/a", "", 0xa);
    }
    put("app/orders/partitions/3/b", "", 0xb);
    put("app/web/instances/1", "10.0.0.1:80", 0xa);
    put("secret/instances/a", "partitions=1", 0xa);
    Users users = new Users(cluster);
    users.add("app", Permission.Type.READ, "app/");
    users.enable();
    Channel app = users.as("app", "n2");

    PartitionSet set = partitions(app, "app/orders").get(0);
    assertThat(set.getInstancesList())
        .extracting(one -> one.getName() + one.getHeldList() + one.getCount() + one.getIsAway())
        .containsExactly("a[0, 1, 2, 3]6false", "b[]6false", "c[]6true", "d[]7false");
    assertThat(set.getMovesList())
        .extracting(
            one ->
                one.getFrom() + ">" + one.getTo() + one.getPartitionsList() + one.getIsReserved())
        .containsExactly("a>b[3]false", ">b[4]false", ">c[5]true");
    assertThat(
            List.of(
                set.getUnowned(),
                set.getMoving(),
                set.getPresent(),
                set.getAway(),
                set.getRefused()))
        .containsExactly(2, 1, 2, 1, 1);
    assertThat(partitions(app, ""))
        .containsExactly(set.toBuilder().clearInstances().clearMoves().build());
    assertThatThrownBy(() -> partitions(app, "secret")).hasMessageContaining("PERMISSION_DENIED");
    assertThat(partitions(users.adminChannel(), "")).hasSize(2);
  }

  @Test
  void withoutALeaderListsAreStaleOrRefused() {
    heldAndAwaited("nightly");
    assertThat(insight(n1).holds(HoldsRequest.getDefaultInstance()).getIsStale()).isFalse();
    cluster.elect(null);
    assertThat(insight(n1).holds(HoldsRequest.getDefaultInstance()).getIsStale()).isTrue();
    assertThatThrownBy(() -> insight(n1).endingSoon(EndingSoonRequest.getDefaultInstance()))
        .hasMessageContaining("no leader");
  }

  @Test
  void overAThousandLeasesAreListedAndTruncationIsFlagged() {
    LeaseGrpc.LeaseBlockingStub leases = cluster.leases("n1");
    for (long leaseId = 1; leaseId <= 1001; leaseId++) {
      LeaseCalls.grant(leases, leaseId, 600);
    }
    InsightGrpc.InsightBlockingStub follower = insight(cluster.channel("n2"));
    EndingSoonResponse all =
        follower.endingSoon(EndingSoonRequest.newBuilder().setLimit(2000).build());
    assertThat(all.getLeasesCount()).isEqualTo(1001);
    assertThat(all.getMore()).isFalse();
    EndingSoonResponse cut =
        follower.endingSoon(EndingSoonRequest.newBuilder().setLimit(10).build());
    assertThat(cut.getMore()).isTrue();
    assertThat(cut.getTotal()).isEqualTo(1001);
  }

  @Test
  void aWaiterIsNeverCalledTheHolder() {
    heldAndAwaited("nightly");
    put("services/web/2", "10.0.0.2:80", 0xb);
    assertThat(why(n1, "nightly/b").getSummary())
        .startsWith("Key nightly/b belongs to nightly. web-1 has held nightly since");
    assertThat(why(n1, "b").getSummary())
        .isEqualTo("web-2 holds this lease. The lease has 2 attached keys.");
    assertThat(
            insight(n1)
                .endingSoon(EndingSoonRequest.newBuilder().setWithNames(true).build())
                .getLeasesList())
        .filteredOn(lease -> lease.getLeaseId() == 0xb)
        .flatExtracting(EndingSoonResponse.EndingLease::getNamesList)
        .extracting(name -> name.getName().toStringUtf8() + " " + name.getIsWaiting())
        .containsExactly("nightly true", "services/web false");
  }

  @Test
  void serviceShowsItsCurrentAddressAndFlagsTruncatedValues() {
    grant(0xa, "");
    put("services/web/1", "10.0.0.1:80", 0xa);
    put("services/web/1", "10.0.0.2:80", 0xa);
    put("services/web/2", "x".repeat(100), 0xa);
    put("services/web/3", "ü".repeat(1000), 0xa);
    List<Hold> listed =
        insight(n1).holds(HoldsRequest.getDefaultInstance()).getGroups(0).getHoldsList();
    for (List<Hold> holds : List.of(listed, why(n1, "services/web").getHoldsList())) {
      assertThat(holds.get(0).getValue().toStringUtf8()).isEqualTo("10.0.0.2:80");
      assertThat(holds.get(1).getValue().size()).isEqualTo(100);
      assertThat(holds).extracting(Hold::getIsValueCut).containsExactly(false, false, true);
      assertThat(holds.get(2).getDisplayName()).endsWith("ü…");
    }
  }

  @Test
  void standbyCandidatesAreNotContention() {
    heldAndAwaited("z-lock");
    grant(0xc, "web-3");
    for (long leaseId = 0xa; leaseId <= 0xc; leaseId++) {
      put("a-election/" + Long.toHexString(leaseId), "me", leaseId);
    }
    HoldsResponse page =
        insight(n1)
            .holds(
                HoldsRequest.newBuilder()
                    .setOrder(HoldsRequest.Order.BY_WAITERS)
                    .setWithTotals(true)
                    .build());
    assertThat(page.getGroups(0).getName().toStringUtf8()).isEqualTo("z-lock");
    assertThat(page.getTotalsList())
        .extracting(
            total ->
                "%s %d %d %d"
                    .formatted(
                        total.getKind(), total.getNames(), total.getHolds(), total.getContended()))
        .containsExactly("LOCK 1 2 1", "ELECTION 1 3 0");
  }
}

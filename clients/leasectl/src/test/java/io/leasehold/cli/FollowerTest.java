package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.DefragmentResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.RightsGrpc;
import io.leasehold.api.v1.RightsStatusResponse;
import io.leasehold.api.v1.SetLimitResponse;
import io.leasehold.cli.start.StubMember;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests commands against a follower that has no leases. */
@Timeout(60)
final class FollowerTest {
  private static final long SELF = 2;
  private static final long LEADER = 1;

  private final AtomicLong leader = new AtomicLong(LEADER);
  private final AtomicInteger defragmented = new AtomicInteger();
  private final StubMember member =
      new StubMember()
          .on(
              MaintenanceGrpc.getStatusMethod(),
              request ->
                  StatusResponse.newBuilder()
                      .setHeader(ResponseHeader.newBuilder().setMemberId(SELF))
                      .setLeader(leader.get())
                      .build())
          .on(
              MaintenanceGrpc.getDefragmentMethod(),
              request -> {
                defragmented.incrementAndGet();
                return DefragmentResponse.getDefaultInstance();
              })
          .on(
              ClusterGrpc.getMemberListMethod(),
              request ->
                  MemberListResponse.newBuilder()
                      .addMembers(
                          Member.newBuilder().setID(LEADER).addClientURLs("http://leader:2379"))
                      .build())
          .on(LeaseGrpc.getLeaseLeasesMethod(), request -> LeaseLeasesResponse.getDefaultInstance())
          .on(
              LeaseGrpc.getLeaseKeepAliveMethod(),
              request -> LeaseKeepAliveResponse.newBuilder().setID(request.getID()).build());

  @AfterEach
  void stop() {
    member.close();
  }

  private CommandResult run(String... words) throws InterruptedException {
    return CommandResult.at(member.endpoint(), words);
  }

  @Test
  void topNamesALeaderThatIsNotAmongTheEndpoints() throws Exception {
    CommandResult led = run("top", "--once");
    assertThat(led.code()).as(led.err()).isZero();
    assertThat(led.out())
        .contains("endpoints responding: 1/1, leader http://leader:2379\n", "0 leases");

    leader.set(0);
    CommandResult unled = run("top", "--once");
    assertThat(unled.code()).isEqualTo(1);
    assertThat(unled.out()).contains("leader none\n", "Leases: unknown").doesNotContain("0 leases");
    assertThat(unled.err()).isEqualTo("Error: no endpoint reports a leader\n");
    assertThat(run("top", "--once", "--endpoints=127.0.0.1:1").out()).contains("leader unknown");
  }

  @Test
  void topShowsTheLeasesThatEndSoonestOfAll() throws Exception {
    member
        .on(
            InsightGrpc.getEndingSoonMethod(),
            request ->
                EndingSoonResponse.newBuilder()
                    .setTotal(5000)
                    .setMore(true)
                    .addLeases(EndingSoonResponse.EndingLease.newBuilder().setLeaseId(0xfff))
                    .build())
        .on(
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            request -> LeaseTimeToLiveResponse.newBuilder().setID(request.getID()).build());
    assertThat(run("top", "--once").out())
        .contains("5,000 leases; this one expires soonest", "0000000000000fff");
    assertThat(run("lease", "list", "--holders").err())
        .contains("Showing only the 1 lease that would expire soonest (of 5,000)");
  }

  @Test
  void anIncompleteListSaysWhy() throws Exception {
    member.on(
        InsightGrpc.getHoldsMethod(),
        request -> HoldsResponse.newBuilder().setIsStale(true).setIsFiltered(true).build());
    CommandResult result = run("locks");
    assertThat(result.out()).isEqualTo("No locks found.\n");
    assertThat(result.err()).contains("may be out of date", "that you can read");
    assertThat(run("locks", "-w", "json").out()).contains("\"is_stale\":true");
  }

  @Test
  void aLimitThatIsNotSetIsNotReportedAsRemoved() throws Exception {
    member
        .on(RightsGrpc.getStatusMethod(), request -> RightsStatusResponse.getDefaultInstance())
        .on(RightsGrpc.getSetLimitMethod(), request -> SetLimitResponse.getDefaultInstance());
    assertThat(run("limit", "remove", "user-leases", "bil").out()).contains("nothing was removed");
    assertThat(run("limit", "set", "user-leases", "bill", "1").err()).contains("auth enable");
  }

  @Test
  void aLeaseThatIsGoneCannotBeKeptAlive() throws Exception {
    assertThat(run("lease", "keep-alive", "1234"))
        .isEqualTo(new CommandResult(2, "lease 0000000000001234 expired or revoked.\n", ""));
    assertThat(run("lease", "keep-alive", "--once", "1234").code()).isEqualTo(2);
  }

  @Test
  void eachMemberIsDefragmentedThoughAnotherIsDown() throws Exception {
    String done = "Finished defragmenting etcd member[" + member.endpoint() + "]\n";
    assertThat(run("defrag")).isEqualTo(new CommandResult(0, done, ""));
    CommandResult one = run("defrag", "--endpoints=127.0.0.1:1," + member.endpoint());
    assertThat(one.code()).isEqualTo(1);
    assertThat(one.out()).isEqualTo(done);
    assertThat(one.err())
        .isEqualTo("Failed to defragment etcd member[127.0.0.1:1] (Connection refused)\n");
    assertThat(defragmented).hasValue(2);
  }
}
